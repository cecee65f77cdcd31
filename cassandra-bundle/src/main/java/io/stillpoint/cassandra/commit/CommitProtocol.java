package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.catalog.TablePool;
import io.stillpoint.cassandra.catalog.TableRecord;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.KeyedLocks;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Provides atomic writes across partitions, committed reads and the revision fence. Methods block
 * unless they return a stage. Thread-safe.
 *
 * <p>A batch <em>locks</em> its rows and stores an {@link Intent}, the planned change, in each. It
 * commits when its server adds it to a list in that server's {@link CommitRow}. Any server can then
 * <em>finish</em> it: write its derived entries, and <em>publish</em> each row, which carries out
 * the intent and unlocks the row. A batch can commit only in the <em>epoch</em> in which it began,
 * so raising a server's epoch aborts its undecided batches.
 */
public final class CommitProtocol implements AutoCloseable {
  private final Database database;
  private final Definitions definitions;
  private final CommitRows commits;
  private final Decider decider;
  private final Finisher finisher;
  private final LockResolver resolver;
  private final CommitRecovery recovery;
  private final KeyedLocks<Partition> partitions = new KeyedLocks<>();

  public CommitProtocol(Database database, Definitions definitions, TablePool pool) {
    this.database = database;
    this.definitions = definitions;
    commits = new CommitRows(database);
    decider = new Decider(commits);
    finisher = new Finisher(database, pool);
    resolver = new LockResolver(database, commits, finisher);
    recovery = new CommitRecovery(commits, finisher, decider);
  }

  /**
   * Locks rows, reads some of them, and commits the intents if a condition holds. If it does not
   * hold, the caller must check the revisions before it relies on the rows.
   *
   * @param intents sorted by row, with one for each row
   * @param wanted the rows of the intents that the condition or the caller needs
   * @return at least the wanted rows, as of one instant and without the intents' changes
   * @throws io.stillpoint.cassandra.catalog.StaleTableException if a revision is not current
   * @throws TransientException if the intents were not committed and never will be
   * @throws io.stillpoint.api.error.OutcomeUnknownException if they may have been
   */
  public Map<RowKey, StoredRow> commitIf(
      List<TableRevision> tables,
      List<Intent> intents,
      Set<RowKey> wanted,
      Predicate<Map<RowKey, StoredRow>> condition,
      Deadline deadline) {
    List<Partition> touched =
        intents.stream().map(intent -> intent.row().partition()).distinct().toList();
    return partitions.withLocks(
        touched,
        deadline,
        () ->
            database.retrying(
                deadline, () -> attemptUntilDecided(tables, intents, wanted, condition, deadline)));
  }

  /** Repeats attempts until the condition fails or one of them commits. */
  private Map<RowKey, StoredRow> attemptUntilDecided(
      List<TableRevision> tables,
      List<Intent> intents,
      Set<RowKey> wanted,
      Predicate<Map<RowKey, StoredRow>> condition,
      Deadline deadline) {
    // Locking all rows at once is faster, but only locking in order can wait without a deadlock.
    // A single row gains nothing from the first way.
    boolean inOrder = intents.size() == 1;
    while (true) {
      database.requireRunning(deadline);
      BatchId batch = decider.epoch(deadline).begin(tables, definitions, deadline);
      try (Attempt attempt = new Attempt(finisher, batch, intents, deadline)) {
        if (inOrder) {
          attempt.lock(resolver);
        } else if (!attempt.tryLock()) {
          inOrder = true;
          continue;
        }
        Optional<Map<RowKey, StoredRow>> rows = attempt.read(wanted);
        if (rows.isEmpty()) {
          // Another server has aborted this attempt and released one of its locks.
          continue;
        }
        if (!condition.test(rows.get())) {
          // Closing the attempt releases the locks.
          return rows.get();
        }
        if (attempt.commit(decider, rows.get())) {
          return rows.get();
        }
      }
    }
  }

  /**
   * Reads lockable rows, each linearizably.
   *
   * <p>A read that overlaps a publication can merge the old entry from one replica with a later
   * lock or release from a replica that missed the publication. By then the publication has reached
   * a quorum, so a second read returns it. A row whose last write was a publication shows no such
   * later lock or release, and needs no second read.
   */
  public Map<RowKey, StoredRow> read(List<RowKey> keys, Deadline deadline) {
    Map<RowKey, StoredRow> rows = StoredRow.readAll(database, keys, true, deadline);
    rows.replaceAll((key, row) -> resolve(row, deadline));
    rows.putAll(
        StoredRow.readAll(
            database,
            keys.stream().filter(key -> !Lookups.require(rows, key).justPublished()).toList(),
            true,
            deadline));
    return rows;
  }

  /**
   * Like {@link #read} for one row, but does not block. A locked row is read again on one of the
   * given threads.
   */
  public CompletionStage<StoredRow> beginRead(RowKey key, BlockingCalls calls, Deadline deadline) {
    return select(key, deadline)
        .thenCompose(
            row -> {
              if (row.lock() != null) {
                return calls.submit(deadline, () -> read(List.of(key), deadline).get(key));
              }
              return row.justPublished() ? Stages.completed(row) : select(key, deadline);
            });
  }

  private CompletionStage<StoredRow> select(RowKey key, Deadline deadline) {
    return database
        .send(key.bind(StoredRow.SELECT), deadline)
        .thenApply(reply -> StoredRow.of(key, reply.one()));
  }

  /**
   * Returns the state of a row that was read at QUORUM, after finishing any committed batch that
   * has locked it.
   */
  public StoredRow resolve(StoredRow row, Deadline deadline) {
    return resolver.resolve(row, deadline);
  }

  /**
   * Aborts all undecided batches and finishes the committed ones of a table whose record is
   * pending.
   */
  public void fence(TableRecord pending, Deadline deadline) {
    List<CommitRow> servers = commits.list(deadline);
    for (CommitRow row : servers) {
      commits.raise(row.server(), row.epoch(), deadline);
      decider.raised(row.server(), row.epoch());
    }
    // Read each row again, because its server may have committed more batches before the raise.
    for (CommitRow before : servers) {
      CommitRow row = commits.read(before.server(), deadline);
      if (row != null) {
        row.batches()
            .forEach(
                (batch, locked) -> {
                  if (locked.stream().anyMatch(pending::owns)) {
                    finisher.recover(batch, locked, deadline);
                  }
                });
      }
    }
    definitions.forget(pending.table().id());
  }

  /** Registers this server or shows that it is alive. Call about once a second. */
  public void heartbeat(Deadline deadline) {
    decider.heartbeat(deadline);
  }

  /** Finishes abandoned batches. Call after each heartbeat, from one thread. */
  public void recover(Deadline deadline) {
    recovery.runPass(deadline);
  }

  /**
   * Returns the number of older servers that the last {@link #recover} found. Call from the same
   * thread.
   */
  public int rank() {
    return recovery.rank();
  }

  @Override
  public void close() {
    decider.close();
  }
}
