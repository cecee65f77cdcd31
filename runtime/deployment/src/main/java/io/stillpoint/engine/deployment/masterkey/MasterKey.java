package io.stillpoint.engine.deployment.masterkey;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the secrets of access keys with AES-256-GCM. They cannot be hashed instead, because
 * verifying a signature needs the secret itself. Also signs sensitive records, with HMAC-SHA256.
 * Immutable.
 */
public final class MasterKey {
  private static final int MIN_LENGTH = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final String HMAC = "HmacSHA256";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SecretReference reference;
  private final SecretKeySpec aes;

  /** Reads the master key, which is random text rather than a password. */
  public MasterKey(SecretReference reference) throws IOException {
    String text = requireNonNull(reference.resolve()).strip();
    if (text.length() < MIN_LENGTH) {
      throw new IOException(
          "the master key " + reference + " is shorter than " + MIN_LENGTH + " characters");
    }
    this.reference = reference;
    aes = new SecretKeySpec(Bytes.utf8(text).sha256().array(), "AES");
  }

  private MasterKey(SecretReference reference, byte[] key) {
    this.reference = reference;
    aes = new SecretKeySpec(key, "AES");
  }

  /**
   * Derives the key that encrypts one session. Clients decide how many sessions there are, and one
   * AES-GCM key is safe for only a limited number of random nonces.
   */
  public MasterKey forSession(String accessKeyId) {
    return new MasterKey(reference, hmac(aes.getEncoded(), Bytes.utf8("session " + accessKeyId)));
  }

  /** Returns a value that identifies the key without revealing it. */
  public String fingerprint() {
    return Bytes.wrap(aes.getEncoded()).sha256().slice(0, 8).hex();
  }

  /** Returns whether the key's secret is encrypted under this master key. */
  public boolean protects(EncryptedSecret key) {
    try {
      secret(key);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  public StoredSignature sign(StoredSignature signature) {
    return sign(Bytes.wrap(aes.getEncoded()), signature);
  }

  /** Signs as a master key would, but with another secret, which must not be empty. */
  public static StoredSignature sign(Bytes secret, StoredSignature signature) {
    // A derived key, so that no key serves two algorithms.
    byte[] key = hmac(secret.array(), Bytes.utf8("record signature"));
    return signature.withMac(Bytes.wrap(hmac(key, signature.signedData())).hex());
  }

  public boolean hasSigned(StoredSignature signature) {
    return MessageDigest.isEqual(
        Bytes.utf8(sign(signature).mac()).array(), Bytes.utf8(signature.mac()).array());
  }

  private static byte[] hmac(byte[] key, Bytes data) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(data.array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks " + HMAC, e);
    }
  }

  /** Returns the text of a new master key. */
  public static String generate() {
    return random(MIN_LENGTH).hex();
  }

  public static Bytes random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /** Encrypts a key's secret, and returns a nonce followed by the ciphertext. */
  public Bytes encrypt(EncryptedSecret key, String secret) {
    Bytes nonce = random(NONCE_BYTES);
    try {
      return nonce.concat(apply(Cipher.ENCRYPT_MODE, key, nonce, Bytes.utf8(secret)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime lacks AES-256-GCM", e);
    }
  }

  public String secret(EncryptedSecret key) throws IOException {
    Bytes stored = key.encryptedSecret();
    if (stored.length() <= NONCE_BYTES + TAG_BITS / Byte.SIZE) {
      throw new IOException("its secret is truncated");
    }
    try {
      return apply(
              Cipher.DECRYPT_MODE,
              key,
              stored.slice(0, NONCE_BYTES),
              stored.slice(NONCE_BYTES, stored.length()))
          .utf8();
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "it was altered, or encrypted under a master key other than " + reference, e);
    }
  }

  private Bytes apply(int mode, EncryptedSecret key, Bytes nonce, Bytes input)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, aes, new GCMParameterSpec(TAG_BITS, nonce.array()));
    cipher.updateAAD(key.associatedData().array());
    return Bytes.wrap(cipher.doFinal(input.array()));
  }
}
