package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.ACCOUNT;
import static io.stillpoint.engine.policy.PolicySamples.IAM;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.assertRefused;
import static io.stillpoint.engine.policy.PolicySamples.condition;
import static io.stillpoint.engine.policy.PolicySamples.context;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.document;
import static io.stillpoint.engine.policy.PolicySamples.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-1")
@Tag("IAM-5")
class TrustPolicyTest {
  private static final String ID = "[IAM-1/trust]";
  private static final String ISSUER = IAM + "oidc-provider/id.example";
  private static final String WEB = "`Action`:`sts:*`,`Principal`:{`Federated`:`" + ISSUER + "`}";
  private static final String SUB = "id.example:sub";
  private static final List<String> ANN = List.of(IAM + "user/ann");
  private static final List<String> BOB = List.of(IAM + "user/bob");
  private static final AccessRequest ASSUME =
      new AccessRequest("sts:AssumeRole", IAM + "role/shop", RequestContext.EMPTY);

  @Test
  void tellsANamedCallerFromAMemberOfTheAccount() {
    Policy policy =
        trust(
            allow(aws(ACCOUNT)),
            allow(aws(IAM + "user/ann")),
            allow(aws(IAM + "user/bob") + condition("StringEquals", "sts:ExternalId", "a")));
    assertTrue(policy.trustsByName(ANN, ASSUME));
    assertTrue(policy.evaluateTrust(BOB, ASSUME).isAllowed());
    assertFalse(policy.trustsByName(BOB, ASSUME), ID);
  }

  @Test
  void saysWhyEachAllowHasFailed() {
    Policy policy =
        trust(
            allow(aws(IAM + "user/ann")),
            allow(aws(IAM + "user/bob") + condition("StringEquals", "sts:ExternalId", "a")));
    assertEquals(
        "denied because no trust policy allows it; statement 1: the principal does not match; statement 2: the condition StringEquals on sts:ExternalId does not hold: the request lacks the key",
        policy.evaluateTrust(BOB, ASSUME).describe());
  }

  @Test
  void trustsNobodyElse() {
    assertFalse(trust(allow(aws(IAM + "user/ann"))).evaluateTrust(BOB, ASSUME).isAllowed(), ID);
    for (String stranger : List.of(ISSUER, "arn:aws:iam::222222222222:user/ann")) {
      assertFalse(
          trust(allow(aws(ACCOUNT))).evaluateTrust(List.of(stranger), ASSUME).isAllowed(), ID);
    }
  }

  @Test
  void prefersDenyToAllow() {
    for (String denied : List.of("*", IAM + "root", IAM + "user/ann")) {
      Policy policy = trust(allow(aws(IAM + "user/ann")), deny(aws(denied)));
      assertFalse(policy.evaluateTrust(ANN, ASSUME).isAllowed(), ID);
      assertFalse(policy.trustsByName(ANN, ASSUME), ID);
    }
  }

  @Test
  void trustsTheNamedSubjects() {
    Policy policy = trust(allow(WEB + condition("StringLike", SUB, "shop:*")));
    for (String subject : List.of("shop:a", "other:a")) {
      AccessRequest request =
          new AccessRequest(Actions.WEB_IDENTITY, ASSUME.resource(), context(SUB, subject));
      assertEquals(
          subject.equals("shop:a"), policy.evaluateTrust(List.of(ISSUER), request).isAllowed());
    }
  }

  @Test
  void refusesTrustInEverySubject() {
    for (String loose :
        List.of(
            "",
            condition("StringEquals", "id.example:aud", "a"),
            condition("Null", SUB, "false"),
            condition("StringNotEquals", SUB, "a"),
            condition("StringEqualsIfExists", SUB, "a"),
            condition("ForAllValues:StringEquals", SUB, "a"),
            condition("StringLike", SUB, "a;*"),
            condition("StringLike", SUB, "?*"),
            condition("StringLike", SUB, "*:*"),
            condition("StringEquals", SUB, "${id.example:sub}"))) {
      check(allow(WEB + loose), "does not limit");
    }
    check(
        allow(
            "`NotAction`:`s3:*`,`Principal`:{`Federated`:[`id.example`,`other.example`]}"
                + condition("StringEquals", SUB, "a")),
        "Federated[1]");
  }

  @Test
  void refusesClaimsOfAnotherIssuer() {
    check(deny(WEB + condition("StringEquals", "id.exampel:sub", "a")), "another issuer");
  }

  @Test
  void refusesOtherPrincipals() {
    check(allow(aws("*")), "not supported");
    check(allow("`Action`:`*`,`Principal`:`*`"), "not supported");
    check(deny(aws(IAM + "user/*")), "not supported");
    check(deny(aws("222222222222")), "another account");
    check(deny(WEB.replace(ACCOUNT, "222222222222")), "another account");
    check(deny(WEB.replace("oidc-", "saml-")), "not an OpenID Connect issuer");
    check(deny(WEB.replace("Federated", "Service")), "Principal.Service");
    check(deny(WEB.replace("Principal", "NotPrincipal")), "NotPrincipal");
    check(deny(WEB + ",`Resource`:`*`"), "Resource");
  }

  private static String aws(String name) {
    return "`Action`:`sts:*`,`Principal`:{`AWS`:`" + name + "`}";
  }

  private static Policy trust(String... statements) {
    return parse(Policy.Kind.TRUST, document(statements));
  }

  private static void check(String statement, String expected) {
    assertRefused(Policy.Kind.TRUST, document(statement), expected);
  }
}
