package io.stillpoint.mongodb.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.StaleTableException;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.ReadView;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.LargeReads;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Groups concurrent reads by key into one query per table, and keeps the reads of different shards
 * apart. A read whose values prove {@linkplain LargeReads large} runs again alone. Thread-safe.
 */
final class PointReader {
  /** The assumed size of an entry, which limits the number of keys in a group. */
  private static final long ENTRY_BYTES = 16 * 1024;

  private record Scope(List<TableRevision> tables, boolean consistent, String shard) {}

  private record Read(Scope groupKey, List<ReadKey> keys, Call<List<Entry>> call)
      implements GroupedRequest {
    @Override
    public long bytes() {
      return keys.size() * ENTRY_BYTES;
    }
  }

  /** The documents to fetch from one table. The IDs include that of the fence. */
  private record Lookup(TableRecord record, Set<String> ids, String fence) {
    Map<String, BsonDocument> run(DocumentReader reader) {
      return reader.findByIds(record.collection(), ids);
    }
  }

  /** The documents fetched from one table. */
  private record Fetched(TableRecord record, Map<String, BsonDocument> documents) {
    @Nullable Entry entry(ReadKey key) {
      record.requireSpace(key.space());
      BsonDocument stored = documents.get(EntryDocuments.id(key.space(), key.key()));
      if (stored != null && EntryDocuments.omittedBytes(stored) > 0) {
        throw new TurnNeededException();
      }
      return stored == null
          ? null
          : EntryDocuments.decode(record.collection(), stored, Fetch.VALUES);
    }
  }

  private final Database database;
  private final FencedTables tables;
  private final RequestBatcher<Read> batcher;

  PointReader(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
    batcher =
        new RequestBatcher<>(GroupedRequest.GROUPS_IN_FLIGHT, database.calls(), this::execute);
  }

  /** Starts a read. Does not block. */
  Call<List<Entry>> submit(
      List<TableRevision> revisions, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    Call<List<Entry>> call = database.calls().register(deadline);
    batcher.submit(
        new Read(
            new Scope(List.copyOf(revisions), consistent, tables.commonShard(keys.stream())),
            List.copyOf(keys),
            call));
    return call;
  }

  private void execute(List<Read> group) {
    Map<TableId, Fetched> fetched = fetch(group, LargeReads.BYTES_PER_CALL);
    for (Read read : group) {
      try {
        read.call().complete(entries(read, fetched));
      } catch (TurnNeededException e) {
        database.calls().start(read.call(), call -> readLarge(read));
      } catch (InternalException e) {
        read.fail(e);
      }
    }
  }

  private List<Entry> readLarge(Read read) {
    try (LargeReads.Turn turn = database.largeReads().newTurn(read.deadline())) {
      turn.take();
      return entries(read, fetch(List.of(read), EntryDocuments.ANY_SIZE));
    }
  }

  private static List<Entry> entries(Read read, Map<TableId, Fetched> fetched) {
    return read.keys().stream()
        .map(key -> Lookups.require(fetched, key.table()).entry(key))
        .toList();
  }

  private Map<TableId, Fetched> fetch(List<Read> group, int maxValueBytes) {
    Deadline deadline = RequestBatcher.latestDeadline(group);
    try {
      return database.read(
          group.get(0).groupKey().consistent(),
          deadline,
          view -> fetch(view, group, maxValueBytes, deadline));
    } catch (StaleTableException e) {
      throw e.outcome().exception();
    }
  }

  private Map<TableId, Fetched> fetch(
      ReadView view, List<Read> group, int maxValueBytes, Deadline deadline) {
    List<Lookup> lookups =
        group.get(0).groupKey().tables().stream()
            .map(table -> plan(tables.resolve(table, deadline), group))
            .toList();
    view.prepare(reader -> lookups.forEach(lookup -> lookup.run(reader)));
    DocumentReader limited = EntryDocuments.withValuesUpTo(maxValueBytes, view);
    Map<TableId, Fetched> fetched = new HashMap<>();
    for (Lookup lookup : lookups) {
      Map<String, BsonDocument> found = lookup.run(limited);
      tables.check(found.get(lookup.fence()), lookup.record());
      fetched.put(lookup.record().table().id(), new Fetched(lookup.record(), found));
    }
    return fetched;
  }

  private Lookup plan(TableRecord record, List<Read> group) {
    Set<String> ids =
        group.stream()
            .flatMap(read -> read.keys().stream())
            .filter(key -> key.table().equals(record.table().id()))
            .map(key -> EntryDocuments.id(key.space(), key.key()))
            .collect(Collectors.toCollection(HashSet::new));
    String fence = tables.fenceNear(record, ids.stream().findAny().orElse(null));
    ids.add(fence);
    return new Lookup(record, ids, fence);
  }
}
