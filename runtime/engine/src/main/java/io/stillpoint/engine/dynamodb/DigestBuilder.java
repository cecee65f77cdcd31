package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;

/**
 * Computes a SHA-256 digest of the parts of a request. Each part has a length prefix, so that
 * different requests cannot yield the same bytes. Digests are stored with request tokens, so this
 * encoding must not change. Not thread-safe.
 */
public final class DigestBuilder {
  private final MessageDigest sha;

  public DigestBuilder() {
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime lacks SHA-256", e);
    }
  }

  public DigestBuilder add(String text) {
    return add(Bytes.utf8(text));
  }

  /** Adds canonical JSON, in which number notation and member order do not matter. */
  public DigestBuilder add(Map<String, AttributeValue> attributes) {
    return add(CanonicalJson.encode(attributes));
  }

  public DigestBuilder add(int number) {
    sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    return this;
  }

  private DigestBuilder add(Bytes part) {
    add(part.length());
    sha.update(part.array());
    return this;
  }

  /** Adds the value of a request's option, unless it is {@code NONE}, which equals absence. */
  public DigestBuilder addOption(Enum<?> value) {
    return value.name().equals("NONE") ? this : add(value.name());
  }

  public Bytes build() {
    return Bytes.wrap(sha.digest());
  }
}
