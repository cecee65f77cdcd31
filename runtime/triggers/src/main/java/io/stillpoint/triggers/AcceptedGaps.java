package io.stillpoint.triggers;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;

/**
 * The last place in each shard at which an operator has accepted a gap. Methods fail as {@link
 * Metadata} does.
 */
record AcceptedGaps(Metadata metadata, String trigger) {
  private static final MetadataCollection COLLECTION = MetadataCollection.TRIGGER_GAPS;
  private static final RecordCodec<Bookmark> CODEC =
      RecordCodec.json("accepted gap", ShardState.BOOKMARK);

  void accept(int shard, Bookmark place) {
    metadata.put(COLLECTION, trigger + "/" + shard, CODEC.encode(place));
  }

  boolean contains(int shard, Bookmark place) {
    return metadata
        .get(COLLECTION, trigger + "/" + shard)
        .filter(row -> CODEC.decode(row.value()).equals(place))
        .isPresent();
  }

  void clear() {
    metadata
        .list(COLLECTION, trigger + "/", VersionedRow::key)
        .forEach(key -> metadata.delete(COLLECTION, key));
  }
}
