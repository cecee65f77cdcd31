package io.stillpoint.engine.access.identity;

import static io.stillpoint.engine.access.identity.TestIssuer.AUDIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.identity.WebIdentities.Reason;
import io.stillpoint.engine.access.identity.WebIdentities.Refused;
import io.stillpoint.engine.access.identity.WebIdentities.Verified;
import io.stillpoint.engine.access.role.Issuer;
import io.stillpoint.engine.testing.TestClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-5")
class TokenVerifierTest {
  private static final String TAGS = "https://aws.amazon.com/tags";

  private final TestIssuer signer = new TestIssuer("https://id.example");
  private final TestClock clock = new TestClock();
  private final Map<String, Object> claims =
      signer.claims("app", AUDIENCE, clock.instant().plusSeconds(600));
  private Issuer issuer = signer.declare(new Issuer.StoredKeys(signer.jwks()));

  @Test
  void returnsClaimsOfValidToken() {
    claims.put("aud", List.of("other", AUDIENCE));
    claims.put("amr", List.of("mfa"));
    claims.put(TAGS, Map.of("principal_tags", Map.of("Tenant", List.of("a"))));
    claims.put(TAGS + "/principal_tags/team", "b");
    assertEquals(
        new Verified(issuer, "app", AUDIENCE, List.of("mfa"), Map.of("Tenant", "a", "team", "b")),
        verify(signer.sign(new Payload(claims))));
  }

  @Test
  void acceptsTheLineBreakOfATokenFile() {
    assertInstanceOf(Verified.class, verify(signer.token() + "\n"));
  }

  @Test
  void expiresFiveMinutesLate() {
    String token = signer.sign(new Payload(claims));
    clock.advance(Duration.ofMinutes(14));
    assertInstanceOf(Verified.class, verify(token));
    clock.advance(Duration.ofMinutes(1));
    assertEquals(Reason.EXPIRED, refusal(token).reason());
  }

  @Test
  void becomesValidFiveMinutesEarly() {
    String token = with("nbf", clock.instant().getEpochSecond() + 360);
    assertInvalid("not valid before", token);
    clock.advance(Duration.ofMinutes(1));
    assertInstanceOf(Verified.class, verify(token));
  }

  @Test
  void refusesMissingOrMalformedClaims() {
    assertInvalid("no exp", with("exp", null));
    assertInvalid("no sub", with("sub", null));
    assertInvalid("no sub", with("sub", ""));
    assertInvalid("not a signed", with("nbf", "tomorrow"));
    assertInvalid("amr", with("amr", List.of(1)));
    assertInvalid("longer", with("padding", "x".repeat(15_000)));
  }

  @Test
  void refusesAmbiguousTags() {
    assertInvalid("JSON object", with(TAGS, List.of()));
    assertInvalid("one string", with(TAGS + "/principal_tags/t", List.of("a", "b")));
    assertInvalid("same key", with(TAGS, Map.of("principal_tags", Map.of("t", "a", "T", "b"))));
  }

  @Test
  void requiresTheExactIssuer() {
    assertInvalid("not declared", with("iss", "https://id.example/"));
    assertInvalid("not declared", with("iss", "https://ID.example"));
    assertInvalid("not declared", with("iss", "http://id.example"));
    assertInvalid("not declared", with("iss", null));
  }

  @Test
  void requiresDeclaredAudience() {
    assertInvalid("aud claim", with("aud", "other"));
    assertInvalid("aud claim", with("aud", null));
    assertInvalid("azp claim", with("azp", "other"));
    assertEquals("shop", ((Verified) verify(with("azp", "shop"))).audience());
    claims.put("azp", "shop");
    assertInvalid("aud claim", with("aud", "other"));
  }

  @Test
  void refusesAlteredToken() {
    String[] parts = signer.token().split("\\.");
    String otherClaims = with("sub", "admin").split("\\.")[1];
    assertInvalid("signature", parts[0] + "." + otherClaims + "." + parts[2]);
    assertInvalid("signature", parts[0] + "." + parts[1] + "." + Base64URL.encode(new byte[64]));
    assertInvalid(
        "signature", Base64URL.encode("{\"alg\":\"RS256\"}") + "." + parts[1] + "." + parts[2]);
  }

  @Test
  void refusesUnsignedToken() {
    for (String header :
        List.of("{\"alg\":\"none\"}", "{\"alg\":\"NONE\"}", "{}", "null", "[".repeat(9000))) {
      String unsigned = Base64URL.encode(header) + "." + new Payload(claims).toBase64URL() + ".";
      assertInvalid("not a signed", unsigned);
      assertEquals(Reason.INVALID, refusal(unsigned + "AAAA").reason());
    }
    assertInvalid("not a signed", signer.token().replaceFirst("[^.]+$", ""));
  }

  @Test
  void refusesPublicKeyAsHmacSecret() throws Exception {
    byte[] secret = signer.key().toECKey().toPublicKey().getEncoded();
    TestIssuer forger = new TestIssuer(signer.url(), new OctetSequenceKey.Builder(secret).build());
    assertInvalid("algorithm", forger.sign(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims)));
  }

  @Test
  void ignoresKeyInHeader() {
    TestIssuer forger = new TestIssuer(signer.url());
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.ES256).jwk(forger.key().toPublicJWK()).build();
    assertInvalid("signature", forger.sign(header, new Payload(claims)));
  }

  @Test
  void refusesUnknownCriticalHeader() {
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.ES256)
            .criticalParams(Set.of("x"))
            .customParam("x", 1)
            .build();
    assertInvalid("signature", signer.sign(header, new Payload(claims)));
  }

  @Test
  void usesKeyOnlyWithItsIdAndAlgorithm() {
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("other").build();
    assertInvalid("signature", signer.sign(header, new Payload(claims)));
    issuer =
        signer.declare(
            new Issuer.StoredKeys(signer.jwks().replace("\"kty\"", "\"alg\":\"ES384\",\"kty\"")));
    assertInvalid("signature", signer.token());
  }

  @Test
  void acceptsTheOtherAlgorithmsOfSts() throws Exception {
    JWK rsa = new RSAKeyGenerator(2048).generate();
    Map<JWSAlgorithm, JWK> keys =
        Map.of(
            JWSAlgorithm.RS256, rsa,
            JWSAlgorithm.RS384, rsa,
            JWSAlgorithm.RS512, rsa,
            JWSAlgorithm.ES384, new ECKeyGenerator(Curve.P_384).generate(),
            JWSAlgorithm.ES512, new ECKeyGenerator(Curve.P_521).generate());
    issuer =
        signer.declare(new Issuer.StoredKeys(new JWKSet(List.copyOf(keys.values())).toString()));
    keys.forEach((algorithm, key) -> {
      String token =
          new TestIssuer(signer.url(), key).sign(new JWSHeader(algorithm), new Payload(claims));
      assertInstanceOf(Verified.class, verify(token));
    });
  }

  /** Returns a token with one claim changed, or left out if the value is null. */
  private String with(String claim, Object value) {
    Map<String, Object> changed = new HashMap<>(claims);
    changed.compute(claim, (name, old) -> value);
    return signer.sign(new Payload(changed));
  }

  private WebIdentities.Result verify(String token) {
    return new TokenVerifier(clock).verify(token, List.of(issuer), Deadline.after(Duration.ZERO));
  }

  private Refused refusal(String token) {
    return assertInstanceOf(Refused.class, verify(token), "[IAM-5/token]");
  }

  private void assertInvalid(String message, String token) {
    Refused refused = refusal(token);
    assertEquals(Reason.INVALID, refused.reason());
    assertTrue(refused.message().contains(message), "[IAM-5/token] " + refused);
  }
}
