package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;

/**
 * What an operator has settled for a trigger: the last gap of each shard, and the rollbacks.
 * Methods fail as {@link Metadata} does.
 */
record Acknowledgments(Metadata metadata, String trigger) {
  private static final MetadataCollection COLLECTION = MetadataCollection.TRIGGER_GAPS;
  private static final RecordCodec<Bookmark> CODEC =
      RecordCodec.json("accepted gap", Trail.BOOKMARK);

  void addGap(int shard, Bookmark place) {
    metadata.put(COLLECTION, trigger + "/" + shard, CODEC.encode(place));
  }

  boolean hasGap(int shard, Bookmark place) {
    return metadata
        .get(COLLECTION, trigger + "/" + shard)
        .filter(row -> CODEC.decode(row.value()).equals(place))
        .isPresent();
  }

  void addRollback(String rollback) {
    metadata.add(COLLECTION, trigger + "/rollback/" + rollback, Bytes.utf8("{}"));
  }

  boolean hasRollback(String rollback) {
    return metadata.get(COLLECTION, trigger + "/rollback/" + rollback).isPresent();
  }

  void clear() {
    metadata
        .list(COLLECTION, trigger + "/", VersionedRow::key)
        .forEach(key -> metadata.delete(COLLECTION, key));
  }
}
