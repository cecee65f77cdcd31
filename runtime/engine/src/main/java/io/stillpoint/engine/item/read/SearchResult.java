package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;

/**
 * The result of a vector search.
 *
 * @param matches nearest first
 * @param vectorAttribute the name of the index's vector attribute
 * @param scannedCount the number of entries that were compared
 * @param scannedBytes their DynamoDB size
 * @param billedBytes the {@link SearchCharge}; meaningful only if the search was {@code billed}
 */
public record SearchResult(
    List<Match> matches,
    String vectorAttribute,
    long scannedCount,
    long scannedBytes,
    long billedBytes) {
  /**
   * One item of the result.
   *
   * @param json the selected attributes except the vector, as canonical JSON
   * @param vector the encoded vector; empty unless the projection names it
   * @param score always finite
   */
  public record Match(Bytes json, Bytes vector, double score) {
    long length() {
      return (long) json.length() + vector.length();
    }
  }
}
