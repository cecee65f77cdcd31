package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.EVERYTHING;
import static io.stillpoint.engine.policy.PolicySamples.TABLES;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.assertRefused;
import static io.stillpoint.engine.policy.PolicySamples.condition;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.document;
import static io.stillpoint.engine.policy.PolicySamples.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-1")
class PolicyParserTest {
  @Test
  void limitsTheSearchesOfSessionPolicy() {
    String four =
        allow(EVERYTHING + condition("StringLike", "dynamodb:Attributes", "*a*;*b*;*c*;*d*;e*;*f"));
    PolicySamples.parse(Policy.Kind.SESSION, document(four, four));
    PolicySamples.parse(Policy.Kind.IDENTITY, document(four, four, four));
    PolicySamples.assertRefused(Policy.Kind.SESSION, document(four, four, four), "several stars");
  }

  @Test
  void refusesMalformedDocuments() {
    String valid = document(allow(EVERYTHING));
    checkDocument("{\n`Statement`:\n[,]}", "at line 3");
    checkDocument(document(deny(EVERYTHING + ",\n`Effect`:`Allow`")), "at line 2");
    checkDocument("", "malformed");
    checkDocument(valid + valid, "malformed");
    checkDocument("{`Id`:" + "[".repeat(10_000), "malformed");
    checkDocument(valid.replace("2012", "2013"), "at Version");
    checkDocument(valid.replace("Version", "version"), "at version");
    checkDocument(valid.replace("Allow", "deny"), "at Statement[0].Effect");
    checkDocument(valid + " ".repeat(Policy.MAX_LENGTH), "more than 32768");
  }

  @Test
  void refusesUnknownAndAmbiguousElements() {
    check(EVERYTHING + ",`Conditions`:{}", "at Statement[0].Conditions");
    check(EVERYTHING + ",`Principal`:`*`", "not supported here");
    check(EVERYTHING + ",`Condition`:null", "not an object");
    check(EVERYTHING + ",`Condition`:{`Bool`:{}}", "empty");
    check(EVERYTHING + ",`NotAction`:`s3:*`", "exclude each other");
    check(EVERYTHING + ",`Sid`:`a\\nb`", "printable");
    check(EVERYTHING + ",`a\\nb`:1", "a?b");
    check("`Action`:`*`,`NotResource`:[]", "empty");
    check("`Action`:`*`", "Resource is missing");
  }

  @Test
  void refusesActionsThatWouldDenyNothing() {
    check("`Resource`:`*`,`Action`:[`s3:*`,`dynamodb:DeleteItems`]", "Action[1]");
    check("`Resource`:`*`,`Action`:`sts:Asume*`", "spelling");
    check("`Resource`:`*`,`Action`:`DeleteItem`", "SERVICE:ACTION");
    String transaction = "`Resource`:`*`,`Action`:`dynamodb:TransactWriteItems`";
    check(transaction, "EnclosingOperation");
    checkDocument(document(allow(transaction.replace("Action", "NotAction"))), "withhold nothing");
    identity(allow(transaction));
  }

  @Test
  void refusesConditionsThatItCannotEvaluate() {
    for (String key :
        List.of(
            "aws:SourceVpc",
            "dynamodb:LeadingKey",
            "aws:PrincipalTag/",
            "aws:ResourceTag/*",
            "saml:sub",
            "https://id.example:sub")) {
      check(EVERYTHING + condition("StringEquals", key, "a"), key + " is not supported");
      check(EVERYTHING + condition("StringEquals", "aws:userid", "${" + key + "}"), key);
    }
    for (String operator :
        List.of("", "StringEqual", "NullIfExists", "ForAnyValue:Null", "NotBool")) {
      check(EVERYTHING + condition(operator, "aws:userid", "true"), "operator is not supported");
    }
    for (String operator :
        List.of(
            "Null",
            "Bool",
            "NumericEquals",
            "DateEquals",
            "IpAddress",
            "BinaryEquals",
            "ArnLike")) {
      check(EVERYTHING + condition(operator, "aws:userid", "10.0.0.0/33"), "aws:userid[0]");
    }
    check(EVERYTHING + condition("DateLessThan", "aws:CurrentTime", "2030"), "cannot compare");
    check(EVERYTHING + condition("StringLike", "aws:userid", "${aws:userid"), "malformed");
    check(EVERYTHING + condition("StringLike", "aws:userid", "${aws:TagKeys}"), "several values");
  }

  @Test
  void refusesResourcesThatCannotExistHere() {
    checkResource(
        "arn:aws:dynamodb:eu-*:*:table/a",
        "Policy p is invalid at Statement[0].Resource: the ARN names another region, \"eu-*\". Replace that with \"us-east-1\" or *, or change the server's setting region.");
    checkResource("arn:aws:dynamodb:*:222222222222:table/a", "another account");
    checkResource("arn:aws:iam::222222222222:role/a", "another account");
    checkResource("arn:aws:dynamodb:::table/a", "another region");
    checkResource("arn:aws-cn:dynamodb:*:*:table/a", "another partition");
    checkResource("arn:aws:DynamoDB:*:*:table/a", "another service");
    checkResource("arn:aws:dynamodb:*:*:tables/a", "no resource");
    checkResource("arn:aws:dynamodb:*:${aws:PrincipalAccount}:table/a", "fifth colon");
    checkResource("arn:aws:iam::*:role/admins/*", "no paths");
    checkResource("Orders*", "not an ARN");
  }

  @Test
  void refusesMisspelledService() {
    for (String service :
        List.of(
            "dynamdb", "dynamobd", "dyanmodb", "dinamodb", "dynamo", "dynamodbstreams", "ddb")) {
      checkResource("arn:aws:" + service + ":*:*:table/a", "Write dynamodb");
      check("`Resource`:`*`,`Action`:[`dynamodb:Scan`,`" + service + ":Query`]", "Write dynamodb");
    }
  }

  @Test
  void refusesDenyOfResourceThatNoneOfItsActionsHas() {
    check("`Action`:`sts:AssumeRole`,`Resource`:`arn:aws:aim::*:role/a`", "deny nothing");
    check("`Action`:`dynamodb:*`,`Resource`:`arn:aws:db:*:*:table/a`", "deny nothing");
    identity(deny("`Action`:[`dynamodb:*`,`glue:*`],`Resource`:`arn:aws:glue:*:*:table/a`"));
    identity(deny("`Action`:`*`,`Resource`:`arn:aws:dax:*:*:cache/a`"));
  }

  @Test
  void refusesPrincipalArnThatCannotExistHere() {
    String foreign = "arn:aws:iam::222222222222:role/a";
    check(EVERYTHING + condition("ArnLike", "aws:PrincipalArn", foreign), "another account");
    check(
        EVERYTHING + condition("StringNotEquals", "aws:PrincipalArn", foreign), "another account");
    identity(allow(EVERYTHING + condition("StringLike", "aws:PrincipalArn", "*:role/a")));
    identity(allow(EVERYTHING + condition("ArnLike", "dynamodb:LeadingKeys", foreign)));
  }

  @Test
  void acceptsUnknownActionsAndResourcesOnlyWhereTheyGrantLess() {
    for (String action :
        List.of("dynamodb:CreateItem", "sts:Asume*", "dynamodbstreams:GetRecords")) {
      checkHarmless("`Resource`:`*`,`%s`:[`" + action + "`,`dynamodb:GetItem`]", "Action");
    }
    for (String arn :
        List.of(
            "arn:aws:dynamodb:eu-west-1:*:table/b",
            "arn:aws:dynamodb:*:222222222222:table/b",
            "arn:aws-cn:dynamodb:*:*:table/b",
            "arn:aws:dynamdb:*:*:table/b",
            "arn:aws:dynamodb:*:*:tables/b",
            "arn:aws:iam::*:role/admins/*",
            TABLES + "${aws:SourceVpc, 'b'}")) {
      Policy policy =
          checkHarmless("`Action`:`*`,`%s`:[`" + arn + "`,`" + TABLES + "a`]", "Resource");
      assertFalse(allowsGet(policy, "b"), arn);
    }
    checkDocument(document(allow("`Action`:`GetItem`,`Resource`:`*`")), "not an action");
    checkDocument(document(allow("`Action`:`*`,`Resource`:`Orders`")), "not an ARN");
  }

  private static Policy checkHarmless(String members, String element) {
    Policy policy = identity(allow(members.formatted(element)));
    assertTrue(allowsGet(policy, "a"), members);
    assertNoted(policy, "allows nothing at Statement[0]." + element + "[0]");
    check(members.formatted(element), element + "[0]");
    check(members.formatted("Not" + element), element + "[0]");
    checkDocument(document(allow(members.formatted("Not" + element))), element + "[0]");
    return policy;
  }

  @Test
  void acceptsUnknownKeysOnlyWhereTheyGrantLess() {
    for (String operator : List.of("StringEquals", "ForAnyValue:StringLike")) {
      Policy policy = identity(allow(EVERYTHING + condition(operator, "aws:SourceVpc", "*")));
      assertFalse(allowsGet(policy, "a"), "[IAM-1/decision]");
      assertNoted(policy, "aws:SourceVpc is not supported");
      assertEquals(List.of(), policy.usedKeys());
    }
    for (String operator :
        List.of("StringNotEquals", "BoolIfExists", "ForAllValues:StringLike", "Null")) {
      checkDocument(
          document(allow(EVERYTHING + condition(operator, "aws:SourceVpc", "true"))),
          "not supported");
    }
    for (String value : List.of("arn:aws:iam::222222222222:role/a", "${aws:SourceVpc}")) {
      String test = EVERYTHING + condition("StringLike", "aws:PrincipalArn", value);
      assertNoted(identity(allow(test)), "aws:PrincipalArn[0]");
      checkDocument(document(allow(test.replace("Like", "NotLike"))), "aws:PrincipalArn[0]");
    }
  }

  @Test
  void warnsOfSetWithoutQuantifier() {
    for (String key : List.of("dynamodb:LeadingKeys", "dynamodb:Attributes", "aws:TagKeys")) {
      for (String operator : List.of("StringEquals", "StringLikeIfExists", "StringNotEquals")) {
        String test = EVERYTHING + condition(operator, key, "a");
        assertNoted(identity(allow(test)), "means something else on AWS");
        assertNoted(identity(deny(test)), "means something else on AWS");
      }
      for (String operator :
          List.of("ForAllValues:StringEquals", "ForAnyValue:StringLike", "Null")) {
        assertEquals(
            List.of(), identity(allow(EVERYTHING + condition(operator, key, "true"))).notes());
      }
    }
  }

  private static void assertNoted(Policy policy, String expected) {
    assertEquals(1, policy.notes().size(), policy.notes()::toString);
    assertTrue(policy.notes().get(0).contains(expected), policy.notes()::toString);
  }

  private static boolean allowsGet(Policy policy, String table) {
    return PolicySamples.principal(policy)
        .evaluate(new AccessRequest("dynamodb:GetItem", TABLES + table, RequestContext.EMPTY))
        .isAllowed();
  }

  @Test
  void acceptsSlashInVariableOfRole() {
    identity(allow("`Action`:`sts:*`,`Resource`:`arn:aws:iam::*:role/${aws:PrincipalTag/a}`"));
  }

  @Test
  void acceptsArnsOfOtherServicesAndGlobalTables() {
    identity(
        allow(
            "`Action`:[`dynamodb:*`,`kms:*`],`Resource`:[`arn:aws:kms:eu-west-1:222222222222:key/a`,`arn:aws:dynamodb::*:global-table/a`]"));
  }

  @Test
  void ignoresOnlyStatementsForOtherServices() {
    String rest = ",`Resource`:`arn:aws:s3:::a`" + condition("StringLike", "s3:prefix", "a");
    Policy policy =
        identity(
            deny("`Action`:`s3:*`" + rest),
            allow(EVERYTHING),
            deny("`NotAction`:[`dynamodb:*`,`sts:*`]" + rest));
    assertEquals(
        List.of(1, 3), policy.ignoredStatements().stream().map(Decision.Source::number).toList());
    check("`Action`:`*`" + rest, "s3:prefix");
    check("`NotAction`:`dynamodb:*`" + rest, "s3:prefix");
  }

  @Test
  void listsTheKeysOfConditionsAndVariables() {
    Policy policy =
        identity(
            allow(
                "`Action`:`*`,`Resource`:`"
                    + TABLES
                    + "${aws:ResourceTag/A}`"
                    + condition(
                        "StringLike", "dynamodb:FirstPartitionKeyValues", "${id.example:sub}")));
    assertEquals(
        List.of("aws:resourcetag/a", ConditionKeys.LEADING_KEYS, "id.example:sub"),
        policy.usedKeys(),
        "[IAM-1/keys]");
  }

  private static void checkResource(String arn, String expected) {
    check("`Action`:`*`,`Resource`:`" + arn + "`", expected);
  }

  private static void check(String members, String expected) {
    checkDocument(document(deny(members)), expected);
  }

  private static void checkDocument(String json, String expected) {
    assertRefused(Policy.Kind.IDENTITY, json, expected);
  }
}
