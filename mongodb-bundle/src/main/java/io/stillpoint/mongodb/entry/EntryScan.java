package io.stillpoint.mongodb.entry;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.QueryResult;
import io.stillpoint.mongodb.database.ShardKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Reads a key range in chunks. Each chunk is a separate query that resumes after the previous one,
 * so a failed query can be repeated. Not thread-safe.
 */
public final class EntryScan {
  /** The entry size to assume before any has been seen. */
  public static final int DEFAULT_ENTRY_BYTES = 32 * 1024;

  /** Added to the entries that fit a byte target: one crosses it, and one shows if more follow. */
  private static final int EXTRA_ENTRIES = 2;

  private final String collection;
  private final KeyRange range;
  private final Fetch fetch;
  private final String purpose;

  /** The condition on {@code _id}. Each chunk narrows it to the entries that are still unread. */
  private final BsonDocument bounds;

  private int entryBytes;
  private boolean exhausted;
  private boolean indexed;
  private boolean metLargeValue;

  /**
   * Creates a scan.
   *
   * @param entryBytes the expected size of an entry, at least 1. MongoDB limits queries only by
   *     count
   * @param purpose labels the queries in MongoDB's log and profiler
   */
  public EntryScan(
      String collection, int space, KeyRange range, Fetch fetch, int entryBytes, String purpose) {
    this.collection = collection;
    this.range = range;
    this.fetch = fetch;
    this.entryBytes = entryBytes;
    this.purpose = purpose;
    String end =
        range.end() == null
            ? EntryDocuments.spaceStart(space + 1)
            : EntryDocuments.id(space, range.end());
    bounds = document("$gte", EntryDocuments.id(space, range.first()), "$lt", end);
  }

  /**
   * Reads the range's segment of a parallel scan through the {@link SegmentIndex}. If that index is
   * missing or incomplete, the queries fail with MongoDB's error BadValue.
   */
  public void useSegmentIndex() {
    indexed = true;
  }

  /** Returns whether the last chunk has been read. */
  public boolean isExhausted() {
    return exhausted;
  }

  /** Returns whether a chunk was discarded because its reader had omitted a large value. */
  public boolean hasMetLargeValue() {
    return metLargeValue;
  }

  /** Returns the mean entry size in the latest chunk. */
  public int entryBytes() {
    return entryBytes;
  }

  /**
   * Reads the next chunk, which is empty only if it is the last or {@linkplain #hasMetLargeValue
   * was discarded}.
   *
   * @param targetBytes the intended size. If entries are larger than expected, the chunk can reach
   *     16 MiB
   */
  public List<Entry> next(DocumentReader reader, int maxEntries, long targetBytes) {
    int limit = limit(maxEntries, targetBytes);
    return advance(reader.query(command(limit)), limit);
  }

  /** Returns the number of entries to request for a chunk. */
  public int limit(int maxEntries, long targetBytes) {
    long entriesThatFit = Math.min(maxEntries, targetBytes / entryBytes);
    return (int) Math.min(maxEntries, entriesThatFit + EXTRA_ENTRIES);
  }

  /**
   * Takes the first chunk from documents that were read at one instant. They must include the
   * result of {@link #command}, and may include any others. The range must have no segment.
   */
  public List<Entry> selectFirst(NavigableMap<String, BsonDocument> documents, int limit) {
    NavigableMap<String, BsonDocument> inRange =
        range.isEmpty()
            ? Collections.emptyNavigableMap()
            : documents.subMap(
                bounds.getString("$gte").getValue(),
                true,
                bounds.getString("$lt").getValue(),
                false);
    NavigableMap<String, BsonDocument> inOrder =
        range.backwards() ? inRange.descendingMap() : inRange;
    return advance(new QueryResult(inOrder.values().stream().limit(limit).toList(), 0), limit);
  }

  private List<Entry> advance(QueryResult result, int limit) {
    long omitted = result.documents().stream().mapToLong(EntryDocuments::omittedBytes).sum();
    if (omitted > 0 && !metLargeValue) {
      metLargeValue = true;
      entryBytes = (int) Math.max(entryBytes, omitted / result.documents().size());
      return List.of();
    }
    List<Entry> entries = new ArrayList<>(result.documents().size());
    long bytes = 0;
    for (BsonDocument stored : result.documents()) {
      Entry entry = EntryDocuments.decode(collection, stored, fetch);
      entries.add(entry);
      bytes += EntryDocuments.bytes(entry);
    }
    exhausted = entries.size() < limit && !result.isTruncated();
    if (!entries.isEmpty()) {
      entryBytes = (int) Math.max(1, bytes / entries.size());
      bounds.put(range.backwards() ? "$lt" : "$gt", new BsonString(result.lastId()));
    }
    return entries;
  }

  /** Returns the find command for the next chunk. */
  public BsonDocument command(int limit) {
    BsonDocument filter = document("_id", bounds);
    if (range instanceof KeyRange.OfPartition) {
      ShardKey.restrictToPartition(collection, filter, bounds.getString("$gte").getValue());
    }
    if (range.segment() != null) {
      filter.put(
          EntryDocuments.HASH,
          document("$gte", range.segment().firstHash(), "$lt", range.segment().endHash()));
    }
    // A batch size above the limit lets the server close the cursor with the first reply.
    BsonDocument command =
        document(
            "find",
            collection,
            "filter",
            filter,
            "sort",
            document("_id", range.backwards() ? -1 : 1),
            "limit",
            limit,
            "batchSize",
            limit + 1L,
            "comment",
            purpose);
    if (fetch != Fetch.VALUES) {
      command.put("projection", document(EntryDocuments.VERSION, 1));
    }
    if (indexed && range.segment() != null) {
      SegmentIndex.use(command, range.segment());
    }
    return command;
  }
}
