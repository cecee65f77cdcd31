package io.stillpoint.mongodb.catalog;

import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.mongodb.database.ShardKey;
import io.stillpoint.mongodb.entry.EntryDocuments;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which shards held a table's documents a moment ago. It lets a call use a fence document on the
 * shard of its entries. All fence documents are equivalent, so an outdated placement only makes
 * calls involve a second shard. Immutable.
 */
final class Placement {
  /** Stands for a shard that is not known, or for several. */
  static final String ANY_SHARD = "";

  /** The placement of a table that is not sharded, or whose chunks have not been read yet. */
  static final Placement UNKNOWN = new Placement(new TreeMap<>(), 0);

  private final NavigableMap<Long, String> chunks;
  private final Map<String, List<String>> stripes;
  private final Map<String, List<String>> readFences;

  /**
   * Creates a placement.
   *
   * @param chunks each chunk's shard, by the first {@link ShardKey#position} in the chunk
   */
  Placement(NavigableMap<Long, String> chunks, int stripeCount) {
    this.chunks = chunks;
    stripes = Fence.stripeIds(stripeCount).collect(Collectors.groupingBy(this::shardOf));
    readFences = Fence.readIds(stripeCount).collect(Collectors.groupingBy(this::shardOf));
  }

  String shardOf(ReadKey key) {
    return chunks.isEmpty() ? ANY_SHARD : shardOf(EntryDocuments.id(key.space(), key.key()));
  }

  private String shardOf(@Nullable String id) {
    Map.Entry<Long, String> chunk =
        chunks.isEmpty() || id == null ? null : chunks.floorEntry(ShardKey.position(id));
    return chunk == null ? ANY_SHARD : chunk.getValue();
  }

  /** Returns the ID of a stripe, if possible on the shard of a document, which may be null. */
  String stripeNear(@Nullable String id, int sequence) {
    List<String> candidates = stripes.getOrDefault(shardOf(id), Fence.COMMON_STRIPES);
    return candidates.get(Math.floorMod(sequence, candidates.size()));
  }

  /** Like {@link #stripeNear}, but returns a fence document for readers. */
  String readFenceNear(@Nullable String id) {
    return readFences.getOrDefault(shardOf(id), List.of(Fence.READ_ID)).get(0);
  }
}
