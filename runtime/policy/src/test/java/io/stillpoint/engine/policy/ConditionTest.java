package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.EVERYTHING;
import static io.stillpoint.engine.policy.PolicySamples.TABLES;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.condition;
import static io.stillpoint.engine.policy.PolicySamples.context;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.identity;
import static io.stillpoint.engine.policy.PolicySamples.principal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("IAM-1")
class ConditionTest {
  @Test
  void comparesStrings() {
    check(
        """
        StringEquals | a;b | b | both
        StringEquals | a | A | neither
        StringEquals | a* | ab | neither
        StringNotEquals | a;b | b | neither
        StringNotEquals | a;b | c | both
        StringEqualsIgnoreCase | a | A | both
        StringNotEqualsIgnoreCase | a | A | neither
        StringLike | a?c* | abcde | both
        StringLike | a.c | abc | neither
        StringLike | a\\\\* | a\\b | both
        StringNotLike | a* | ba | both
        """);
  }

  @Test
  void comparesArnsBySegment() {
    check(
        """
        ArnEquals | arn:aws:iam::*:role/a* | arn:aws:iam::1:role/ab:c | both
        ArnLike | arn:aws:iam::*:role/a | arn:aws:iam::1:x:role/a | neither
        ArnLike | arn:aws:iam::${aws:PrincipalTag/tenant}:* | arn:aws:iam::red:root | both
        ArnNotLike | arn:aws:iam:* | arn:aws:iam::1:root | neither
        ArnNotEquals | arn:aws:iam::1:role/a | arn:aws:iam::1:role/A | both
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "Equals, neither, both, neither",
    "NotEquals, both, neither, both",
    "LessThan, both, neither, neither",
    "LessThanEquals, both, both, neither",
    "GreaterThan, neither, neither, both",
    "GreaterThanEquals, neither, both, both"
  })
  void ordersNumbersAndDates(String order, String below, String equal, String above) {
    check(
        """
        Numeric%1$s | 10 | 9.99999999999999999999 | %2$s
        Numeric%1$s | 10 | 10.0 | %3$s
        Numeric%1$s | 10 | 1E2 | %4$s
        Date%1$s | 1970-01-02 | 1970-01-01T23:59:59.5Z | %2$s
        Date%1$s | 86400 | 1970-01-02T01:00+01:00 | %3$s
        Date%1$s | 1970-01-02T00:00:00Z | 86401 | %4$s
        """
            .formatted(order, below, equal, above));
  }

  @Test
  void comparesAddresses() {
    check(
        """
        IpAddress | 192.0.2.0/25 | 192.0.2.127 | both
        IpAddress | 192.0.2.0/25 | 192.0.2.128 | neither
        IpAddress | 192.0.2.2 | 192.0.2.3 | neither
        IpAddress | 192.0.2.2 | ::ffff:192.0.2.2 | both
        IpAddress | 0.0.0.0/0 | ::1 | neither
        IpAddress | FE80::/10 | fe80:0:0:0:0:0:0:1 | both
        NotIpAddress | 10.0.0.0/8;::1 | 11.0.0.0 | both
        """);
  }

  @Test
  void comparesBooleansAndBytes() {
    check(
        """
        Bool | TRUE | true | both
        Bool | true | false | neither
        Bool | ${aws:PrincipalTag/none, 'false'} | false | both
        BinaryEquals | AQI= | AQI= | both
        BinaryEquals | AQI= | AQM= | neither
        """);
  }

  @Test
  void treatsMissingKeysAsAwsDocuments() {
    check(
        """
        StringLike | * | - | neither
        StringNotEquals | a | - | both
        StringEqualsIfExists | a | - | both
        StringEqualsIfExists | a | b | neither
        ForAllValues:StringEquals | a | - | both
        ForAnyValue:StringNotEquals | a | - | neither
        Null | true | - | both
        Null | false | - | neither
        Null | false | a | both
        """);
  }

  @Test
  void quantifiesOverValues() {
    check(
        """
        ForAllValues:StringEquals | a;b | b;a | both
        ForAllValues:StringEquals | a;b | a;c | neither
        ForAllValues:StringNotEquals | a;b | c;a | neither
        ForAnyValue:StringEquals | a;b | c;a | both
        ForAnyValue:StringNotEquals | a;b | a;c | both
        ForAnyValue:StringNotEquals | a;b | a;b | neither
        """);
  }

  @Test
  void failsClosedWhereAwsHasNoRule() {
    check(
        """
        StringEquals | a | a;b | Deny
        StringNotEquals | a | a;b | Deny
        NumericEquals | 1 | one | Deny
        NumericNotEquals | 1 | one | Deny
        NotIpAddress | 10.0.0.0/8 | localhost | Deny
        ForAnyValue:StringEqualsIfExists | a | - | Deny
        """);
  }

  @Test
  void substitutesVariables() {
    check(
        """
        StringLike | ${AWS:principaltag/TENANT}#* | red#1 | both
        StringLike | ${aws:PrincipalTag/tenant}#* | blue#1 | neither
        StringEquals | ${aws:PrincipalTag/tenant, 'x'} | red | both
        StringEquals | ${aws:PrincipalTag/none, 'x}'} | x} | both
        StringLike | ${aws:PrincipalTag/none}* | a | neither
        StringEquals | ${aws:PrincipalTag/none};a | a | both
        StringNotEquals | ${aws:PrincipalTag/none} | a | both
        StringEquals | ${$}{a}${*} | ${a}* | both
        """);
  }

  @Test
  void neverTreatsSubstitutedTextAsWildcard() {
    check(
        """
        StringLike | ${aws:PrincipalTag/star} | a | neither
        StringLike | ${aws:PrincipalTag/star} | * | both
        StringLike | ${aws:PrincipalTag/mark} | a | neither
        StringLike | ${aws:PrincipalTag/slash}${*} | \\a | neither
        StringLike | ${aws:PrincipalTag/none, '*'} | a | neither
        StringLike | ${*}${?} | ab | neither
        StringLike | ${*}${?} | *? | both
        """);
  }

  /** A row has an operator, the policy's values, the request's, and the effects that then apply. */
  private static void check(String table) {
    for (String row : table.lines().toList()) {
      String[] cells = row.split(" \\| ");
      String members = EVERYTHING + condition(cells[0], "dynamodb:LeadingKeys", cells[1]);
      AccessRequest request =
          new AccessRequest(
              "dynamodb:GetItem",
              TABLES + "Orders",
              cells[2].equals("-")
                  ? RequestContext.EMPTY
                  : context(ConditionKeys.LEADING_KEYS, cells[2].split(";")));
      Decision allowed = principal(identity(allow(members))).evaluate(request);
      Decision denied = principal(identity(allow(EVERYTHING), deny(members))).evaluate(request);
      assertEquals(cells[3].equals("both"), allowed.isAllowed(), "[IAM-1/condition] Allow " + row);
      assertEquals(cells[3].equals("neither"), denied.isAllowed(), "[IAM-1/condition] Deny " + row);
    }
  }
}
