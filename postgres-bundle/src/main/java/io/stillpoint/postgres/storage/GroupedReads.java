package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Groups concurrent reads by key from the same tables into one statement. The reads remain strongly
 * consistent, because the statement starts after all of them were requested. A read whose values
 * prove too large for its group runs again alone, so the number of connections bounds the memory.
 * Thread-safe.
 */
final class GroupedReads {
  /** A second statement hides the network latency of the first. */
  private static final int MAX_IN_FLIGHT = 2;

  /** A read of more keys gains little from a group, and would delay it. */
  private static final int MAX_KEYS = 25;

  /** Limits the keys in a group, in case its entries are larger than expected. */
  private static final long MIN_ENTRY_BYTES = 8192;

  private record Query(List<TableRevision> tables, List<ReadKey> keys) {}

  private final Supplier<Database> database;
  private final BlockingCalls calls;
  private final RequestBatcher<PendingRead<Query, List<Entry>>> batcher;

  /**
   * The average value size in the latest complete result, used to estimate the size of new reads.
   */
  private volatile long averageEntryBytes;

  /**
   * Creates the reader.
   *
   * @param database supplies the open database, or throws {@code TransientException}
   * @param executor runs each group without queuing it
   * @param calls runs the reads that are not grouped
   */
  GroupedReads(Supplier<Database> database, Executor executor, BlockingCalls calls) {
    this.database = database;
    this.calls = calls;
    batcher = new RequestBatcher<>(MAX_IN_FLIGHT, executor, this::execute);
  }

  /** Starts a read without blocking. The result has null for each absent entry. */
  CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    Query query = new Query(tables, keys);
    if (keys.isEmpty() || keys.size() > MAX_KEYS) {
      return calls.submit(deadline, () -> run(query, deadline));
    }
    long bytes = keys.size() * Math.max(MIN_ENTRY_BYTES, averageEntryBytes);
    PendingRead<Query, List<Entry>> read = new PendingRead<>(tables, query, bytes, deadline);
    batcher.submit(read);
    return read.result();
  }

  private List<Entry> run(Query query, Deadline deadline) {
    return run(query, /* shared= */ false, deadline).entries();
  }

  private EntryQuery run(Query query, boolean shared, Deadline deadline) {
    EntryQuery result =
        new EntryReader(database.get()).read(query.tables(), query.keys(), shared, deadline);
    long bytes = 0;
    for (Entry entry : result.entries()) {
      if (result.isOmitted(entry)) {
        return result;
      }
      bytes += entry == null ? 0 : entry.value().length();
    }
    averageEntryBytes = bytes / Math.max(1, query.keys().size());
    return result;
  }

  private void execute(List<PendingRead<Query, List<Entry>>> reads) {
    List<ReadKey> keys = new ArrayList<>();
    reads.forEach(read -> keys.addAll(read.query().keys()));
    EntryQuery result;
    try {
      result =
          run(
              new Query(reads.get(0).query().tables(), keys),
              reads.size() > 1,
              RequestBatcher.earliestDeadline(reads));
    } catch (RuntimeException | Error e) {
      if (reads.size() == 1) {
        throw e;
      }
      // One read's short deadline or invalid key must not fail the others.
      reads.forEach(this::runAlone);
      return;
    }
    int from = 0;
    for (var read : reads) {
      int to = from + read.query().keys().size();
      List<Entry> entries = new ArrayList<>(result.entries().subList(from, to));
      if (entries.stream().anyMatch(result::isOmitted)) {
        runAlone(read);
      } else {
        read.result().complete(entries);
      }
      from = to;
    }
  }

  private void runAlone(PendingRead<Query, List<Entry>> read) {
    read.runAlone(calls, () -> run(read.query(), read.deadline()));
  }
}
