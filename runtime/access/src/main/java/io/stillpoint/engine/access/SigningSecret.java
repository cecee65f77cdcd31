package io.stillpoint.engine.access;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The secret access key of a key or a session, which computes Signature Version 4. Thread-safe. */
public final class SigningSecret {
  /** Gives the 40 characters of an AWS secret. */
  private static final int RANDOM_BYTES = 20;

  private static final String HMAC = "HmacSHA256";

  /** An initialized MAC that is only ever cloned. */
  private record SigningKey(String scope, Mac prototype) {}

  private final String secret;

  /** The signing key of the last valid request. A client's scope changes once a day. */
  private volatile @Nullable SigningKey cached;

  public SigningSecret(String secret) {
    this.secret = secret;
  }

  /** Returns the text of a new secret. */
  public static String generate() {
    return MasterKey.random(RANDOM_BYTES).hex();
  }

  public String text() {
    return secret;
  }

  /** Compares in constant time. */
  public boolean matches(String text) {
    return MessageDigest.isEqual(utf8(text), utf8(secret));
  }

  /** Returns whether this key produced the signature. The comparison takes constant time. */
  public boolean verify(String scope, String signature, String stringToSign) {
    try {
      SigningKey known = cached;
      boolean miss = known == null || !known.scope().equals(scope);
      SigningKey signing = known == null || miss ? derive(scope) : known;
      byte[] expected = ((Mac) signing.prototype().clone()).doFinal(utf8(stringToSign));
      boolean valid = MessageDigest.isEqual(utf8(Bytes.wrap(expected).hex()), utf8(signature));
      if (valid && miss) {
        cached = signing;
      }
      return valid;
    } catch (GeneralSecurityException | CloneNotSupportedException e) {
      throw new IllegalStateException("This Java runtime lacks a cloneable " + HMAC, e);
    }
  }

  /** Returns the signature that {@link #verify} accepts. */
  public String sign(String scope, String stringToSign) {
    try {
      return Bytes.wrap(derive(scope).prototype().doFinal(utf8(stringToSign))).hex();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks " + HMAC, e);
    }
  }

  private SigningKey derive(String scope) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(new SecretKeySpec(utf8("AWS4" + secret), HMAC));
    for (String element : scope.split("/", -1)) {
      mac.init(new SecretKeySpec(mac.doFinal(utf8(element)), HMAC));
    }
    // An empty update hashes the inner key block once for all clones.
    mac.update(new byte[0]);
    return new SigningKey(scope, mac);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
