package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.catalog.TablePool;
import io.stillpoint.cassandra.catalog.TableRecord;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.KeyedLocks;
import io.stillpoint.cassandra.cql.ReplyLimits;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Schema;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.RequestBatcher;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Provides atomic writes across partitions, committed reads and the revision fence. Methods block
 * unless they return a stage. Thread-safe.
 *
 * <p>A batch <em>locks</em> its rows and stores an {@link Intent}, the planned change, in each. It
 * commits when its server adds it to a list in that server's {@link CommitRow}. Any server can then
 * <em>finish</em> it: write its derived entries, and <em>publish</em> each row, which carries out
 * the intent and unlocks the row. A batch can commit only in the <em>epoch</em> in which it began,
 * so raising a server's epoch aborts its undecided batches.
 *
 * <p>A batch of one row without derived entries first tries a {@linkplain DirectWrites direct
 * write}.
 */
public final class CommitProtocol implements AutoCloseable {
  private final Database database;
  private final Definitions definitions;
  private final CommitRows commits;
  private final Decider decider;
  private final Finisher finisher;
  private final LockResolver resolver;
  private final DirectWrites direct;
  private final CommitRecovery recovery;
  private final KeyedLocks<Partition> partitions = new KeyedLocks<>();
  private final ExecutorService executor;
  private final RequestBatcher<RowWrite> groups;
  private final AtomicInteger rowWrites = new AtomicInteger();

  public CommitProtocol(Database database, Definitions definitions, TablePool pool) {
    this.database = database;
    this.definitions = definitions;
    commits = new CommitRows(database);
    decider = new Decider(commits);
    finisher = new Finisher(database, pool);
    resolver = new LockResolver(database, commits, finisher);
    direct = new DirectWrites(database, decider, pool);
    recovery = new CommitRecovery(commits, finisher, decider, direct);
    executor =
        Executors.newCachedThreadPool(Threads.numberedFactory(database.threadName() + "-group"));
    groups = new RequestBatcher<>(1, executor, this::commitRows);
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
    PendingBatch batch = new PendingBatch(tables, intents, wanted, condition, deadline);
    List<Partition> touched =
        intents.stream().map(intent -> intent.row().partition()).distinct().toList();
    return partitions.withLocks(
        touched,
        deadline,
        () -> {
          commitWithLocks(List.of(batch), deadline);
          return batch.await();
        });
  }

  /**
   * Like {@link #commitIf} for one row whose entry must meet an expectation, but cheaper. The
   * waiting writes of a partition commit together, and each has its own outcome.
   *
   * @param wantOld whether the caller needs the row even if the expectation is met
   * @return at least the row, if the caller wants it or it does not meet the expectation
   */
  public Map<RowKey, StoredRow> commitRow(
      List<TableRevision> tables,
      Intent intent,
      Expectation expectation,
      boolean wantOld,
      Deadline deadline) {
    RowWrite write = RowWrite.of(tables, intent, expectation, wantOld, deadline);
    groups.submit(write);
    rowWrites.incrementAndGet();
    try {
      return write.batch().await();
    } catch (TurnNeededException e) {
      // The group has given up before committing this write.
      return commitIf(
          tables, List.of(intent), write.batch().wanted, write.batch().condition, deadline);
    } finally {
      rowWrites.decrementAndGet();
    }
  }

  /** Commits writes to distinct rows of one partition, at the same revisions. */
  private void commitRows(List<RowWrite> group) {
    Deadline latest = RequestBatcher.latestDeadline(group);
    partitions.withLocks(
        List.of(group.get(0).intent().row().partition()),
        latest,
        () -> {
          if (canBeDirect(group)) {
            tryDirectWrite(group, latest);
          }
          // Takes only the batches that the direct write has left open.
          ReplyLimits.group(
              () -> commitWithLocks(group.stream().map(RowWrite::batch).toList(), latest));
          return null;
        });
  }

  private static boolean canBeDirect(List<RowWrite> group) {
    return group.stream().allMatch(RowWrite::canBeDirect)
        && Schema.takesDirectWrites(group.get(0).intent().row().partition().cqlTable());
  }

  private void tryDirectWrite(List<RowWrite> group, Deadline deadline) {
    PendingBatch first = group.get(0).batch();
    while (!database.retrying(
        deadline, () -> direct.tryCommit(begin(first, deadline), group, deadline))) {
      database.requireRunning(deadline);
    }
  }

  private BatchId begin(PendingBatch batch, Deadline deadline) {
    return decider.epoch(deadline).begin(batch.tables, definitions, deadline);
  }

  /** Completes each batch of a group, or throws the failure of those that are still open. */
  private void commitWithLocks(List<PendingBatch> group, Deadline deadline) {
    database.retrying(
        deadline,
        () -> {
          attemptUntilDecided(group, deadline);
          return null;
        });
  }

  /** Repeats attempts until each batch has committed, failed its condition or been withdrawn. */
  private void attemptUntilDecided(List<PendingBatch> group, Deadline deadline) {
    // Locking all rows at once is faster, but only locking in order can wait without a deadlock.
    // A group of single rows gains nothing from the first way.
    boolean inOrder = group.get(0).intents.size() == 1;
    while (true) {
      group.forEach(PendingBatch::unclaim);
      List<PendingBatch> open = group.stream().filter(PendingBatch::isOpen).toList();
      if (open.isEmpty()) {
        return;
      }
      database.requireRunning(deadline);
      BatchId id = begin(open.get(0), deadline);
      try (Attempt attempt = new Attempt(finisher, id, intentsOf(open), deadline)) {
        if (inOrder) {
          attempt.lock(resolver);
        } else if (!attempt.tryLock()) {
          inOrder = true;
          continue;
        }
        Set<RowKey> wanted =
            open.stream().flatMap(batch -> batch.wanted.stream()).collect(Collectors.toSet());
        // There are no rows if another server has aborted this attempt and released a lock.
        attempt.read(wanted).ifPresent(rows -> commitAccepted(attempt, open, rows));
      }
    }
  }

  /** Commits the batches whose conditions hold on the locked rows, and rejects the others. */
  private void commitAccepted(
      Attempt attempt, List<PendingBatch> batches, Map<RowKey, StoredRow> rows) {
    List<PendingBatch> accepted = new ArrayList<>();
    for (PendingBatch batch : batches) {
      if (!batch.condition.test(rows)) {
        batch.complete(rows);
      } else if (batch.claim()) {
        accepted.add(batch);
      }
    }
    if (!accepted.isEmpty() && attempt.commit(decider, intentsOf(accepted), rows)) {
      accepted.forEach(batch -> batch.complete(rows));
    }
  }

  private static List<Intent> intentsOf(List<PendingBatch> batches) {
    return batches.stream()
        .flatMap(batch -> batch.intents.stream())
        .sorted(Comparator.comparing(Intent::row))
        .toList();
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
   * given threads. Fails with {@link TurnNeededException} if the row is large.
   */
  public CompletionStage<StoredRow> beginRead(RowKey key, BlockingCalls calls, Deadline deadline) {
    return select(key, deadline)
        .thenCompose(row -> {
          if (row.lock() != null) {
            return calls.submit(deadline, () -> read(List.of(key), deadline).get(key));
          }
          return row.justPublished() ? Stages.completed(row) : select(key, deadline);
        });
  }

  private CompletionStage<StoredRow> select(RowKey key, Deadline deadline) {
    return database
        .send(key.bind(StoredRow.SELECT), deadline)
        .thenApply(reply -> StoredRow.of(key, ReplyLimits.requireSmall(reply).one()));
  }

  /**
   * Returns the state of a row that was read at QUORUM, after finishing any committed batch that
   * has locked it.
   */
  public StoredRow resolve(StoredRow row, Deadline deadline) {
    return resolver.resolve(row, deadline);
  }

  /**
   * Aborts all undecided batches. For a table whose record is pending, it also finishes the
   * committed batches and revokes the direct writes.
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
        direct.revoke(
            row.announced().values().stream().filter(write -> pending.owns(write.row())).toList(),
            deadline);
        row.batches()
            .forEach((batch, locked) -> {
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

  /** Returns the measurements for {@code instance:info}. Does not block. */
  public List<Gauge> gauges() {
    return List.of(
        new Gauge("row_writes", rowWrites.get(), "Writes of one item that are queued or running"));
  }

  @Override
  public void close() {
    executor.shutdownNow();
    decider.close();
  }
}
