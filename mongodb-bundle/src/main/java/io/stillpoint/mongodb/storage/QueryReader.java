package io.stillpoint.mongodb.storage;

import com.mongodb.MongoException;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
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
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * Reads the first chunks of concurrent partition ranges, and their table's fence, with one command.
 * That completes a short page. A longer one continues alone, at the same instant. Thread-safe.
 */
final class QueryReader {
  /** MongoDB runs a group on one thread, and a range costs it more than a key does. */
  private static final int GROUPS_IN_FLIGHT = 3;

  private static final int MAX_CHUNK_ENTRIES = 128;
  private static final long CHUNK_BYTES = 64 << 10;

  private record Scope(TableRevision table, Fetch fetch, boolean consistent, String shard) {}

  private record Query(Scope groupKey, RangeRequest request, long bytes, Call<Page> call)
      implements GroupedRequest {}

  /** A query's first chunk, of at most {@code limit} entries. */
  private record Chunk(Query query, PageScan page, int limit) {}

  /** What one command found for all chunks, by ID. */
  private record Reply(
      TableRecord record,
      String fence,
      BsonTimestamp time,
      List<Chunk> chunks,
      NavigableMap<String, BsonDocument> documents) {
    /** Returns what a page needs to continue, which must not keep the whole group on the heap. */
    Reply withoutEntries() {
      return new Reply(record, fence, time, List.of(), Collections.emptyNavigableMap());
    }
  }

  private final Database database;
  private final FencedTables tables;
  private final RangeReader ranges;
  private final RequestBatcher<Query> batcher;

  QueryReader(Database database, FencedTables tables, RangeReader ranges) {
    this.database = database;
    this.tables = tables;
    this.ranges = ranges;
    batcher = new RequestBatcher<>(GROUPS_IN_FLIGHT, database.calls(), this::execute);
  }

  /**
   * Returns whether a request can join a group. On a cluster, a consistent read needs a barrier on
   * its own documents, so its group would save little and wait for each barrier in turn.
   */
  boolean accepts(RangeRequest request) {
    return request.range() instanceof KeyRange.OfPartition
        && !(request.consistent() && database.isSharded());
  }

  /** Starts a read. Does not block. */
  Call<Page> submit(RangeRequest request, Deadline deadline) {
    Call<Page> call = database.calls().register(deadline);
    ReadKey first = new ReadKey(request.table().table(), request.space(), request.range().first());
    Scope scope =
        new Scope(
            request.table(),
            request.fetch(),
            request.consistent(),
            tables.commonShard(Stream.of(first)));
    long bytes = Math.min(CHUNK_BYTES, (long) maxEntries(request) * ranges.entryBytes(request));
    batcher.submit(new Query(scope, request, bytes, call));
    return call;
  }

  /** Includes the entry that shows whether more follow. */
  private static int maxEntries(RangeRequest request) {
    return Math.min(MAX_CHUNK_ENTRIES, request.maxEntries()) + 1;
  }

  private void execute(List<Query> group) {
    Deadline deadline = RequestBatcher.latestDeadline(group);
    Optional<Reply> reply;
    try (LargeReads.Turn turn = database.largeReads().newTurn(deadline)) {
      reply =
          database.read(
              group.get(0).groupKey().consistent(),
              deadline,
              view -> fetch(view, group, turn, deadline));
    } catch (StaleTableException e) {
      throw e.outcome().exception();
    }
    if (reply.isPresent()) {
      reply.get().chunks().forEach(chunk -> answer(chunk, reply.get()));
    } else {
      group.forEach(query -> continueAlone(query, () -> readAgain(query)));
    }
  }

  /** Returns empty if the entries were so much larger than expected that they overflow a reply. */
  private Optional<Reply> fetch(
      ReadView view, List<Query> group, LargeReads.Turn turn, Deadline deadline) {
    RangeRequest first = group.get(0).request();
    TableRecord record = tables.resolve(first.table(), deadline);
    String fence =
        tables.fenceNear(record, EntryDocuments.id(first.space(), first.range().first()));
    List<Chunk> chunks = group.stream().map(query -> plan(query, record)).toList();
    List<BsonDocument> finds = new ArrayList<>();
    chunks.forEach(chunk -> finds.add(chunk.page().scan().command(chunk.limit())));
    // The fence comes last, because a collection that is dropped meanwhile reads as empty.
    finds.add(DocumentReader.findCommand(record.collection(), fence));
    int maxValueBytes =
        turn.valueLimit(
            (long) group.size() * LargeReads.BYTES_PER_CALL,
            chunks.stream().mapToInt(Chunk::limit).sum());
    return view.queryTogether(finds, EntryDocuments.stageOmittingValuesOver(maxValueBytes))
        .map(documents -> {
          tables.check(documents.get(fence), record);
          return new Reply(record, fence, view.fixedTime(), chunks, documents);
        });
  }

  private Chunk plan(Query query, TableRecord record) {
    RangeRequest request = query.request();
    PageScan page = ranges.start(record, request);
    long bytes = Math.min(CHUNK_BYTES, request.maxBytes());
    return new Chunk(query, page, page.scan().limit(maxEntries(request), bytes));
  }

  private void answer(Chunk chunk, Reply reply) {
    Query query = chunk.query();
    PageScan page = chunk.page();
    try {
      reply.record().requireSpace(query.request().space());
      page.add(page.scan().selectFirst(reply.documents(), chunk.limit()));
    } catch (InternalException e) {
      query.fail(e);
      return;
    }
    ranges.noteEntryBytes(query.request(), page);
    if (page.isComplete()) {
      query.call().complete(page.page());
    } else {
      Reply origin = reply.withoutEntries();
      continueAlone(query, () -> resume(chunk, origin));
    }
  }

  private void continueAlone(Query query, Supplier<Page> read) {
    database.calls().start(query.call(), call -> read.get());
  }

  private Page resume(Chunk chunk, Reply reply) {
    try (LargeReads.Turn turn = database.largeReads().newTurn(chunk.query().deadline())) {
      ReadView view = ReadView.at(database, reply.time(), chunk.query().deadline());
      chunk.page().finish(view, turn);
      tables.check(view, reply.record(), reply.fence());
      return chunk.page().page();
    } catch (MongoException e) {
      return readAgain(chunk.query());
    }
  }

  private Page readAgain(Query query) {
    try {
      return ranges.read(query.request(), query.deadline());
    } catch (StaleTableException e) {
      throw e.outcome().exception();
    }
  }
}
