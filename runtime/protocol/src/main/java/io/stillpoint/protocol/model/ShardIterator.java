package io.stillpoint.protocol.model;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A reader's position in a shard. It is valid on any server and after a swap, and grants no access
 * by itself.
 *
 * @param position the inclusive position in the table's change log
 * @param nonce identifies the log's records before the position, or is 0
 */
public record ShardIterator(StreamRef stream, int shard, long position, int nonce, Instant issued) {
  /** How long an iterator is valid (API Reference, GetShardIterator). */
  public static final Duration LIFETIME = Duration.ofMinutes(15);

  private static final Pattern FORMAT =
      Pattern.compile("(arn:[^|]+)\\|2\\|(\\d)-(\\d{1,18})-(\\d{1,15})-(\\d{1,7})-\\w+");

  static ShardIterator parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    if (parts.matches()) {
      ShardIterator iterator =
          new ShardIterator(
              StreamRef.of(parts.group(1)),
              Integer.parseInt(parts.group(2)),
              Long.parseLong(parts.group(3)),
              Integer.parseInt(parts.group(5)),
              Instant.ofEpochMilli(Long.parseLong(parts.group(4))));
      if (iterator.encode().equals(text)) {
        return iterator;
      }
    }
    throw ServiceException.validation("Invalid ShardIterator");
  }

  /** Returns the text for clients. A checksum keeps a damaged iterator from skipping records. */
  public String encode() {
    String place = shard + "-" + position + "-" + issued.toEpochMilli();
    String text = stream.arn() + "|2|" + place + "-" + nonce;
    return text + "-" + Bytes.utf8(text).sha256().slice(0, Long.BYTES).hex();
  }
}
