package io.stillpoint.engine.backup.files;

import io.stillpoint.api.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Computes the checksums of manifests. MD5 is used only where Amazon's export format requires it.
 */
public final class Digests {
  private Digests() {}

  /** Returns a SHA-256 in hexadecimal. */
  public static String sha256(Bytes content) {
    return HexFormat.of().formatHex(create("SHA-256").digest(content.array()));
  }

  static MessageDigest create(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
