package io.stillpoint.http.protocol;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.SplittableRandom;

/**
 * Generates request IDs in DynamoDB's format: 52 upper-case letters and digits. The IDs are not
 * suitable as secrets. Not thread-safe: each event loop has its own generator.
 */
public final class RequestIds {
  /** The number of characters in an ID. */
  public static final int LENGTH = 52;

  private static final byte[] DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUV".getBytes(StandardCharsets.US_ASCII);
  private static final int DIGITS_PER_LONG = 12;

  private final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());

  /** Returns a new random ID. */
  public String next() {
    byte[] id = new byte[LENGTH];
    long bits = 0;
    for (int i = 0; i < LENGTH; i++) {
      if (i % DIGITS_PER_LONG == 0) {
        bits = random.nextLong();
      }
      id[i] = DIGITS[(int) (bits & 31)];
      bits >>>= 5;
    }
    return new String(id, StandardCharsets.ISO_8859_1);
  }
}
