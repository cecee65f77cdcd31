package io.stillpoint.engine.access.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.stillpoint.engine.access.role.Issuer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Signs tokens with a key of its own. */
public record TestIssuer(String url, JWK key) {
  public static final String AUDIENCE = "sts.amazonaws.com";

  public TestIssuer(String url) {
    this(url, newKey());
  }

  private static JWK newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  public String jwks() {
    return new JWKSet(key).toString();
  }

  public Issuer declare(Issuer.Keys keys) {
    return new Issuer("id", "000000000000", url, List.of(AUDIENCE, "shop"), keys);
  }

  /** Returns a token of the subject {@code app} that lasts a day. */
  public String token() {
    return token("app", AUDIENCE, Instant.now().plus(Duration.ofDays(1)));
  }

  public String token(String subject, String audience, Instant expiry) {
    return sign(new Payload(claims(subject, audience, expiry)));
  }

  public Map<String, Object> claims(String subject, String audience, Instant expiry) {
    return new HashMap<>(
        Map.of("iss", url, "sub", subject, "aud", audience, "exp", expiry.getEpochSecond()));
  }

  public String sign(Payload claims) {
    JWSAlgorithm algorithm = key instanceof RSAKey ? JWSAlgorithm.RS256 : JWSAlgorithm.ES256;
    return sign(new JWSHeader.Builder(algorithm).keyID(key.getKeyID()).build(), claims);
  }

  public String sign(JWSHeader header, Payload claims) {
    try {
      JWSObject token = new JWSObject(header, claims);
      token.sign(new DefaultJWSSignerFactory().createJWSSigner(key));
      return token.serialize();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }
}
