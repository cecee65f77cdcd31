package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.ACCOUNT;
import static io.stillpoint.engine.policy.PolicySamples.EVERYTHING;
import static io.stillpoint.engine.policy.PolicySamples.IAM;
import static io.stillpoint.engine.policy.PolicySamples.REGION;
import static io.stillpoint.engine.policy.PolicySamples.TABLES;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.context;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.document;
import static io.stillpoint.engine.policy.PolicySamples.identity;
import static io.stillpoint.engine.policy.PolicySamples.parse;
import static io.stillpoint.engine.policy.PolicySamples.principal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-8")
class ResourcePolicyEvaluationTest {
  private static final String ARN = TABLES + "Orders";
  private static final AccessRequest READ =
      new AccessRequest("dynamodb:GetItem", ARN, RequestContext.EMPTY);
  private static final String ROLE = IAM + "role/shop";
  private static final String SESSION = IamArns.session(ACCOUNT, "shop", "ann");

  private static Policy stored(String statement) {
    return Policy.parseStored(Policy.Kind.RESOURCE, ARN, document(statement), ACCOUNT, REGION);
  }

  private static String naming(String principal) {
    return "`Principal`:{`AWS`:`" + principal + "`}," + EVERYTHING;
  }

  private static Principal session(Policy... policies) {
    return new Principal(
        "shop/ann", SESSION, List.of(policies), context(ConditionKeys.PRINCIPAL_ARN, ROLE));
  }

  @Test
  void namesSessionsAndKeysByTheirRole() {
    Principal key =
        new Principal(
            "ann", IAM + "user/ann", List.of(), context(ConditionKeys.KEY_ROLE_ARN, ROLE));
    for (Principal caller : List.of(key, session())) {
      assertTrue(caller.under(stored(allow(naming(ROLE)))).evaluate(READ).isAllowed());
      assertTrue(caller.under(stored(allow(naming(caller.arn())))).evaluate(READ).isAllowed());
      assertFalse(caller.under(stored(allow(naming(ROLE + "2")))).evaluate(READ).isAllowed());
    }
  }

  @Test
  void deniesWholeAccountButGrantsItNothing() {
    Principal caller = session(identity(allow(EVERYTHING)));
    assertFalse(caller.under(stored(deny(naming(ACCOUNT)))).evaluate(READ).isAllowed());
    assertTrue(caller.under(stored(deny(naming("222222222222")))).evaluate(READ).isAllowed());
    assertFalse(session().under(stored(allow(naming(ACCOUNT)))).evaluate(READ).isAllowed());
  }

  @Test
  void grantsNoMoreThanSessionPolicy() {
    Policy onlyScans =
        parse(Policy.Kind.SESSION, document(allow("`Action`:`dynamodb:Scan`,`Resource`:`*`")));
    assertEquals(
        new Decision.ImplicitDeny(Policy.Kind.SESSION),
        session(onlyScans).under(stored(allow(naming("*")))).evaluate(READ));
  }

  @Test
  void deniesEverythingIfStoredDenyNamesAnotherTable() {
    Policy moved =
        stored(deny("`Principal`:`*`,`Action`:`dynamodb:Scan`,`Resource`:`" + TABLES + "Old`"));
    assertFalse(principal(identity(allow(EVERYTHING))).under(moved).evaluate(READ).isAllowed());
  }

  @Test
  void explainsThatPrincipalDiffers() {
    assertEquals(
        "the principal does not match",
        principal().under(stored(allow(naming(ROLE)))).explain(READ).getFirst().reason());
  }
}
