package io.stillpoint.engine.access.jwks;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The keys of a JSON Web Key Set that can verify tokens. Immutable. */
public final class SigningKeys {
  /** From RFC 7518, section 3.3. */
  private static final int MIN_RSA_BITS = 2048;

  private static final Set<Curve> CURVES = Set.of(Curve.P_256, Curve.P_384, Curve.P_521);

  /** The members that hold secrets in any type of key. Nimbus skips the types that it lacks. */
  private static final Set<String> SECRET_MEMBERS =
      Set.of("d", "p", "q", "dp", "dq", "qi", "oth", "k", "priv");

  private final List<JWK> keys;

  private SigningKeys(List<JWK> keys) {
    this.keys = keys;
  }

  /**
   * Parses a set that an operator supplies.
   *
   * @throws KeySetException also if the set contains a secret, or no usable key
   */
  public static SigningKeys parse(String jwks) throws KeySetException {
    if (entries(jwks).stream().anyMatch(SigningKeys::isSecret)) {
      throw new KeySetException(
          "The key set contains a private or symmetric key. Supply only public keys.");
    }
    SigningKeys parsed = parsePublished(jwks);
    if (parsed.keys.isEmpty()) {
      throw new KeySetException(
          "The key set has no usable signing key. Supply an RSA key of at least 2048 bits, or an"
              + " EC key on P-256, P-384 or P-521.");
    }
    return parsed;
  }

  /**
   * Parses a set that an issuer publishes, and skips its unusable keys. To refuse the set would
   * leave the previous keys in use, which the issuer may have withdrawn.
   */
  static SigningKeys parsePublished(String jwks) throws KeySetException {
    return new SigningKeys(
        entries(jwks).stream()
            .filter(entry -> !isSecret(entry))
            .flatMap(entry -> usableKey(entry).stream())
            .toList());
  }

  private static List<Map<String, Object>> entries(String jwks) throws KeySetException {
    try {
      return List.of(JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(jwks), "keys"));
    } catch (ParseException | RuntimeException e) {
      throw new KeySetException("The key set is not a JSON object with an array of \"keys\".");
    }
  }

  private static boolean isSecret(Map<String, Object> entry) {
    return SECRET_MEMBERS.stream().anyMatch(entry::containsKey);
  }

  private static Optional<JWK> usableKey(Map<String, Object> entry) {
    try {
      return Optional.of(JWK.parse(entry)).filter(key -> isStrong(key) && isForSignatures(key));
    } catch (ParseException | RuntimeException e) {
      return Optional.empty();
    }
  }

  private static boolean isStrong(JWK key) {
    return key instanceof RSAKey rsa
        ? rsa.getModulus().decodeToBigInteger().bitLength() >= MIN_RSA_BITS
        : key instanceof ECKey ec && CURVES.contains(ec.getCurve());
  }

  private static boolean isForSignatures(JWK key) {
    return (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
        && (key.getKeyOperations() == null || key.getKeyOperations().contains(KeyOperation.VERIFY));
  }

  /** Returns whether one of these keys signed a token. Ignores the keys and URLs in its header. */
  public boolean verify(JWSObject token) {
    return keys.stream().anyMatch(key -> matches(key, token.getHeader()) && hasSigned(key, token));
  }

  private static boolean matches(JWK key, JWSHeader header) {
    return (header.getKeyID() == null || header.getKeyID().equals(key.getKeyID()))
        && (key.getAlgorithm() == null || key.getAlgorithm().equals(header.getAlgorithm()));
  }

  private static boolean hasSigned(JWK key, JWSObject token) {
    try {
      return token.verify(
          key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
    } catch (JOSEException unsuitableKey) {
      return false;
    }
  }
}
