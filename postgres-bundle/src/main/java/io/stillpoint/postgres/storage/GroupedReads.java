package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Groups concurrent single-entry reads of a space into one statement. The reads remain strongly
 * consistent, because the statement starts after all of them were requested.
 */
final class GroupedReads {
  /**
   * Reads rarely wait for disk or locks, so larger groups are cheaper than concurrent statements.
   */
  private static final int MAX_IN_FLIGHT = 1;

  private final Supplier<Database> database;
  private final Executor executor;
  private final RequestBatcher<Read> batcher;

  /** The average value size in the latest group, used to estimate the size of new reads. */
  private volatile long averageEntryBytes;

  /**
   * Creates the reader.
   *
   * @param database supplies the open database, or throws {@code TransientException}
   * @param executor runs each task without queuing it
   */
  GroupedReads(Supplier<Database> database, Executor executor) {
    this.database = database;
    this.executor = executor;
    batcher = new RequestBatcher<>(MAX_IN_FLIGHT, executor, this::execute);
  }

  private record GroupKey(TableRevision table, int space) {}

  private static final class Read implements RequestBatcher.Request {
    private final TableRevision table;
    private final ReadKey key;
    private final Deadline deadline;
    private final long bytes;
    private final CompletableFuture<Entry> entry = new CompletableFuture<>();

    Read(TableRevision table, ReadKey key, Deadline deadline, long bytes) {
      this.table = table;
      this.key = key;
      this.deadline = deadline;
      this.bytes = bytes;
    }

    @Override
    public Object groupKey() {
      return new GroupKey(table, key.space());
    }

    @Override
    public Object conflictKey() {
      return this;
    }

    @Override
    public Deadline deadline() {
      return deadline;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public void expire() {
      fail(new TransientException("the deadline expired before the read started"));
    }

    @Override
    public void fail(Throwable cause) {
      entry.completeExceptionally(cause);
    }
  }

  /** Starts a read without blocking. The future yields null if the entry does not exist. */
  CompletableFuture<Entry> readAsync(TableRevision table, ReadKey key, Deadline deadline) {
    Read read = new Read(table, key, deadline, averageEntryBytes);
    batcher.submit(read);
    return read.entry;
  }

  private void execute(List<Read> reads) {
    List<Entry> entries;
    try {
      entries =
          new EntryReader(database.get())
              .read(
                  List.of(reads.get(0).table),
                  reads.stream().map(read -> read.key).toList(),
                  RequestBatcher.earliestDeadline(reads));
    } catch (RuntimeException | Error e) {
      if (reads.size() == 1) {
        reads.get(0).fail(e);
      } else {
        // Retry individually: one read's short deadline or invalid key must not fail the others.
        reads.forEach(read -> executor.execute(() -> execute(Collections.singletonList(read))));
      }
      return;
    }
    long bytes = 0;
    for (int i = 0; i < reads.size(); i++) {
      Entry entry = entries.get(i);
      bytes += entry == null ? 0 : entry.value().length();
      reads.get(i).entry.complete(entry);
    }
    averageEntryBytes = bytes / reads.size();
  }
}
