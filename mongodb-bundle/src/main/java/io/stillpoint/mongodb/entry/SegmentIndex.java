package io.stillpoint.mongodb.entry;

import static io.stillpoint.mongodb.database.Documents.document;
import static io.stillpoint.mongodb.entry.EntryDocuments.BUCKET;
import static io.stillpoint.mongodb.entry.EntryDocuments.HASH;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.support.segment.SegmentIndexer;
import java.util.Arrays;
import java.util.List;
import org.bson.BsonDocument;

/** Builds and queries the segment index of a collection, which serves all of its spaces. */
public final class SegmentIndex {
  private static final String NAME = "segments";

  private SegmentIndex() {}

  /**
   * Creates the index unless it exists. Like any write, this recreates a dropped collection.
   * Blocks.
   */
  public static void build(Database database, String collection, Deadline deadline) {

    BsonDocument index = document("name", NAME, "key", document(BUCKET, 1, "_id", 1, HASH, 1));
    // By default, a build waits for every voting member, even one that is down.
    database.write(
        document(
            "createIndexes", collection, "indexes", List.of(index), "commitQuorum", "majority"),
        deadline);
  }

  /** Makes a {@code find} command merge a segment's buckets. */
  static void use(BsonDocument find, KeyRange.Segment segment) {
    List<Integer> buckets = Arrays.stream(SegmentIndexer.buckets(segment)).boxed().toList();
    find.getDocument("filter").put(BUCKET, document("$in", buckets));
    find.putAll(document("hint", NAME));
  }
}
