package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.ACCOUNT;
import static io.stillpoint.engine.policy.PolicySamples.EVERYTHING;
import static io.stillpoint.engine.policy.PolicySamples.REGION;
import static io.stillpoint.engine.policy.PolicySamples.TABLES;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.condition;
import static io.stillpoint.engine.policy.PolicySamples.context;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.document;
import static io.stillpoint.engine.policy.PolicySamples.identity;
import static io.stillpoint.engine.policy.PolicySamples.parse;
import static io.stillpoint.engine.policy.PolicySamples.principal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.request.ApiOperation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-1")
class PolicyEvaluationTest {
  private static final Policy ALL = identity(allow(EVERYTHING));
  private static final String GET = "`Action`:`dynamodb:GetItem`,`Resource`:`*`";

  @Test
  void prefersDenyToAllow() {
    Principal principal = principal(ALL, identity(allow(GET), deny(GET)));
    check(false, principal, "GetItem", "Orders");
    check(true, principal, "PutItem", "Orders");
    check(false, principal(), "GetItem", "Orders");
  }

  @Test
  void letsSessionPoliciesOnlyNarrow() {
    Policy session = parse(Policy.Kind.SESSION, document(allow(GET)));
    check(true, principal(ALL, session), "GetItem", "Orders");
    check(false, principal(session, ALL), "PutItem", "Orders");
    check(false, principal(session), "GetItem", "Orders");
    Policy ignored = parse(Policy.Kind.SESSION, document(allow("`Action`:`s3:*`,`Resource`:`*`")));
    check(false, principal(ALL, ignored), "GetItem", "Orders");
  }

  @Test
  void matchesActionsInAnyCaseButResourcesExactly() {
    Principal principal =
        principal(
            identity(
                allow(
                    "`Action`:`DynamoDB:get*`,`Resource`:[`"
                        + TABLES
                        + "Orders`,`arn:aws:dynamodb:*:*:table/${aws:PrincipalTag/tenant}/stream/*`]")));
    check(true, principal, "GetItem", "Orders");
    check(false, principal, "BatchGetItem", "Orders");
    check(false, principal, "GetItem", "orders");
    check(false, principal, "GetItem", "Orders/index/ByDate");
    check(true, principal, "GetRecords", "red/stream/2030-01-01T00:00:00.000");
    check(false, principal, "GetRecords", "blue/stream/2030-01-01T00:00:00.000");
  }

  @Test
  void appliesNotForms() {
    Principal principal =
        principal(ALL, identity(deny("`NotAction`:`s3:*`,`NotResource`:`" + TABLES + "Orders`")));
    check(true, principal, "GetItem", "Orders");
    check(false, principal, "GetItem", "Secrets");
  }

  @Test
  void requiresEveryCondition() {
    String both = ",`Condition`:{`Null`:{`aws:SourceIp`:true,`aws:PrincipalTag/tenant`:true}}";
    check(false, principal(identity(allow(GET + both))), "GetItem", "Orders");
  }

  @Test
  void readsVariablesAsTextInTheOldVersion() {
    String table = "${aws:PrincipalTag/tenant}";
    String statement = "`Statement`:" + allow("`Action`:`*`,`Resource`:`" + TABLES + table + "`");
    for (String version : List.of("", "`Version`:`2008-10-17`,")) {
      Principal principal = principal(parse(Policy.Kind.IDENTITY, "{" + version + statement + "}"));
      check(false, principal, "GetItem", "red");
      check(true, principal, "GetItem", table);
    }
  }

  @Test
  void grantsNoVectorSearchUnderFineGrainedConditions() {
    Policy own =
        identity(
            allow(
                EVERYTHING
                    + condition("ForAllValues:StringEquals", "dynamodb:LeadingKeys", "red")));
    check(false, principal(own), "SearchVectors", "Orders/index/Similar");
  }

  @Test
  void deniesEverythingOnceTheRegionHasChanged() {
    String json = document(deny("`Action`:`*`,`Resource`:`" + TABLES + "Secrets`"));
    Policy kept = Policy.parseStored(Policy.Kind.IDENTITY, "p", json, ACCOUNT, REGION);
    Policy moved = Policy.parseStored(Policy.Kind.IDENTITY, "p", json, ACCOUNT, "eu-west-1");
    check(true, principal(ALL, kept), "GetItem", "Orders");
    check(false, principal(ALL, moved), "GetItem", "Orders");
    assertTrue(moved.problem().orElseThrow().contains("another region"));
  }

  @Test
  void prefersThePrincipalsKeys() {
    Policy blue =
        identity(allow(GET + condition("StringEquals", "aws:PrincipalTag/tenant", "blue")));
    AccessRequest forged = new AccessRequest("dynamodb:GetItem", "*", key -> List.of("blue"));
    assertFalse(principal(blue).evaluate(forged).isAllowed(), "[IAM-1/decision]");
  }

  @Test
  void knowsEveryOperationAndNoOther() {
    for (ApiOperation operation : ApiOperation.values()) {
      check(operation != ApiOperation.RESET, principal(ALL), operation.apiName(), "Orders");
    }
    check(false, principal(ALL), "Unheard", "Orders");
  }

  @Test
  @Tag("IAM-7")
  void explainsEachStatementWithoutValues() {
    Principal principal =
        principal(
            identity(
                allow("`Action`:`dynamodb:Scan`,`Resource`:`*`"),
                allow("`Action`:`*`,`Resource`:`" + TABLES + "Other`"),
                allow(GET + condition("StringEquals", "dynamodb:LeadingKeys", "red")),
                deny("`Sid`:`Office`," + GET + condition("NotIpAddress", "aws:SourceIp", "::1"))));
    AccessRequest request =
        new AccessRequest(
            "dynamodb:GetItem", TABLES + "Orders", context(ConditionKeys.LEADING_KEYS, "secret"));
    assertEquals(
        List.of(
            "the action does not match",
            "the resource does not match",
            "the condition StringEquals on dynamodb:LeadingKeys does not hold",
            "the statement matches; NotIpAddress on aws:SourceIp holds because the request lacks the key"),
        principal.explain(request).stream().map(StatementResult::reason).toList());
    assertEquals(
        "denied by statement 4 (Office) of identity policy p",
        principal.evaluate(request).describe());
  }

  private static void check(boolean allowed, Principal principal, String action, String table) {
    AccessRequest request =
        new AccessRequest("dynamodb:" + action, TABLES + table, RequestContext.EMPTY);
    assertEquals(
        allowed,
        principal.evaluate(request).isAllowed(),
        "[IAM-1/decision] " + action + " on " + table);
  }
}
