package io.stillpoint.engine.policy;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;

/** Builds policies from JSON in which a backtick stands for a quotation mark. */
final class PolicySamples {
  static final String ACCOUNT = "111111111111";
  static final String REGION = "us-east-1";
  static final String TABLES = "arn:aws:dynamodb:us-east-1:111111111111:table/";
  static final String IAM = "arn:aws:iam::111111111111:";
  static final String EVERYTHING = "`Action`:`*`,`Resource`:`*`";

  private PolicySamples() {}

  static String allow(String members) {
    return "{`Effect`:`Allow`," + members + "}";
  }

  static String deny(String members) {
    return "{`Effect`:`Deny`," + members + "}";
  }

  /** Returns a member to append to others. The values are separated by semicolons. */
  static String condition(String operator, String key, String values) {
    return ",`Condition`:{`%s`:{`%s`:[`%s`]}}".formatted(operator, key, values.replace(";", "`,`"));
  }

  static String document(String... statements) {
    return ("{`Version`:`2012-10-17`,`Statement`:[" + String.join(",", statements) + "]}")
        .replace('`', '"');
  }

  static Policy parse(Policy.Kind kind, String json) {
    return Policy.parse(kind, "p", json.replace('`', '"'), ACCOUNT, REGION);
  }

  static Policy identity(String... statements) {
    return parse(Policy.Kind.IDENTITY, document(statements));
  }

  static Principal principal(Policy... policies) {
    return new Principal(
        "ann",
        IAM + "user/ann",
        List.of(policies),
        RequestContext.ofTags(
            ConditionKeys.PRINCIPAL_TAG,
            Map.of("Tenant", "red", "star", "*", "mark", "?", "slash", "\\")));
  }

  static RequestContext context(String key, String... values) {
    return asked -> asked.equals(key) ? List.of(values) : List.of();
  }

  static void assertRefused(Policy.Kind kind, String json, String expected) {
    String message =
        assertThrows(
                InvalidPolicyException.class, () -> parse(kind, json), "[IAM-1/refused] " + json)
            .getMessage();
    assertTrue(message.contains(expected), message);
  }
}
