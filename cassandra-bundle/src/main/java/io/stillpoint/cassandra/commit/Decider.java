package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.support.concurrent.RequestBatcher;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Commits this server's batches by writing its {@link CommitRow}. Thread-safe.
 *
 * <p>The row holds an epoch and the list of committed batches that may be unfinished. A batch
 * commits when a write adds it to the list. That write succeeds only if the epoch is unchanged, so
 * any server can abort the undecided batches by raising the epoch. One lightweight transaction is
 * in flight at a time, and it commits a group of waiting batches. The list also holds the
 * {@linkplain Announcement announcements} of direct writes.
 */
final class Decider implements AutoCloseable {
  /** Short, because all of the server's writes wait for one decision. */
  private static final Duration DECIDE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(5);

  /**
   * No batch is added to a larger list, which keeps the row below Cassandra's mutation size limit.
   */
  private static final long MAX_LIST_BYTES = 4 << 20;

  private final CommitRows rows;
  private final ExecutorService executor;
  private final RequestBatcher<Decision> batcher;

  /** The encoded batches and announcements that the next write of the row lists. */
  private final Map<BatchId, Bytes> listed = new ConcurrentHashMap<>();

  /** Increases with each write, which shows other servers that this one is alive. */
  private long version;

  /** Null while this server has no row. */
  private volatile @Nullable Epoch epoch;

  /**
   * A request to commit a batch, or a heartbeat if the batch is null. The first completion of
   * {@code committed} counts, and later ones have no effect.
   */
  private record Decision(
      @Nullable BatchId batch,
      Bytes encoded,
      Deadline deadline,
      CompletableFuture<Boolean> committed)
      implements RequestBatcher.Request {
    @Override
    public Object groupKey() {
      return Decision.class;
    }

    @Override
    public Object conflictKey() {
      // A group takes one heartbeat. Further ones wait for later groups.
      return batch == null ? Decision.class : batch;
    }

    @Override
    public long bytes() {
      return encoded.length();
    }

    @Override
    public void expire() {
      committed.complete(false);
    }

    @Override
    public void fail(Throwable cause) {
      committed.completeExceptionally(cause);
    }
  }

  Decider(CommitRows rows) {
    this.rows = rows;
    executor =
        Executors.newCachedThreadPool(
            Threads.numberedFactory(rows.database().threadName() + "-decide"));
    batcher = new RequestBatcher<>(1, executor, this::decideGroup);
  }

  /** Returns an epoch that is not known to have ended, registering this server if necessary. */
  Epoch epoch(Deadline deadline) {
    while (true) {
      Epoch current = epoch;
      if (current != null && !current.hasEnded()) {
        return current;
      }
      heartbeat(deadline);
    }
  }

  /**
   * Writes the row, which shows that this server is alive and removes finished batches from the
   * list.
   */
  void heartbeat(Deadline deadline) {
    rows.database().requireRunning(deadline);
    Database.await(submit(null, Bytes.EMPTY, deadline), deadline);
  }

  /**
   * Commits a batch whose rows are all locked.
   *
   * @return false if the batch has not committed and never will
   * @throws OutcomeUnknownException if there is no decision by {@code replyBy}
   */
  boolean decide(BatchId batch, List<RowKey> locked, Deadline startBy, Deadline replyBy) {
    try {
      return Database.await(submit(batch, CommitRow.encode(batch, locked), startBy), replyBy);
    } catch (TransientException e) {
      throw new OutcomeUnknownException("The write may have been committed. " + e.getMessage(), e);
    }
  }

  /** Lists a direct write, which may be sent only if this returns true. */
  boolean announce(Announcement write, Deadline deadline) {
    return Database.await(submit(write.attempt(), write.encode(), deadline), deadline);
  }

  /**
   * Allows a batch to leave the list once all its rows are published, and a direct write once it is
   * answered or revoked. Ignores those of other servers.
   */
  void finished(BatchId batch) {
    listed.remove(batch);
  }

  /** Notes that an epoch was raised, which saves a futile attempt if it is this server's. */
  void raised(UUID server, long number) {
    Epoch current = epoch;
    if (current != null && current.is(server, number)) {
      current.end();
    }
  }

  /** Returns whether this server registered after another one, according to their clocks. */
  boolean isYoungerThan(UUID server) {
    Epoch current = epoch;
    return current == null || current.server.compareTo(server) > 0;
  }

  private CompletableFuture<Boolean> submit(
      @Nullable BatchId batch, Bytes encoded, Deadline deadline) {
    Decision decision = new Decision(batch, encoded, deadline, new CompletableFuture<>());
    batcher.submit(decision);
    return decision.committed();
  }

  private void decideGroup(List<Decision> group) {
    Epoch current = epoch;
    if (current == null || current.hasEnded()) {
      // Every batch of the group began in an epoch that is over.
      for (Decision decision : group) {
        if (decision.batch() != null) {
          decision.committed().complete(false);
        }
      }
      startEpoch(group);
      return;
    }
    listOrRefuse(current, group);
    if (!write(current, group)) {
      startEpoch(group);
    }
  }

  /** Lists the batches that began in the current epoch if there is room, and refuses the others. */
  private void listOrRefuse(Epoch current, List<Decision> group) {
    boolean hasRoom = listed.values().stream().mapToLong(Bytes::length).sum() < MAX_LIST_BYTES;
    for (Decision decision : group) {
      BatchId batch = decision.batch();
      if (batch == null) {
        continue;
      }
      if (hasRoom && current.is(batch.server(), batch.epoch())) {
        listed.put(batch, decision.encoded());
      } else {
        decision.committed().complete(false);
      }
    }
  }

  /**
   * Writes the list and reports the outcome if it is known. Returns whether the epoch continues.
   */
  private boolean write(Epoch current, List<Decision> group) {
    boolean applied = false;
    try {
      applied =
          rows.decide(
              current.server,
              current.number,
              ++version,
              List.copyOf(listed.values()),
              Deadline.after(DECIDE_TIMEOUT));
      for (Decision decision : group) {
        decision.committed().complete(applied);
      }
      return applied;
    } catch (TransientException e) {
      // The write may still be applied. The decisions stay open until startEpoch finds out.
      return false;
    } finally {
      if (!applied) {
        current.end();
      }
    }
  }

  /**
   * Raises the epoch, after which a write in doubt can no longer be applied, and completes the open
   * decisions from the stored list.
   *
   * <p>Registers a new row if this server has none yet, or if another server took it for dead and
   * deleted its row. The list is then gone, so the outcome of a batch in doubt stays unknown.
   */
  private void startEpoch(List<Decision> group) {
    Deadline deadline = Deadline.after(RECOVERY_TIMEOUT);
    CommitRow row = null;
    if (epoch != null) {
      rows.raise(epoch.server, epoch.number, deadline);
      row = rows.read(epoch.server, deadline);
    }
    Set<BatchId> committed = row == null ? Set.of() : row.listed();
    listed.keySet().retainAll(committed);
    epoch =
        row == null ? new Epoch(rows.register(deadline), 0) : new Epoch(row.server(), row.epoch());
    for (Decision decision : group) {
      if (decision.batch() != null && row == null) {
        decision.fail(
            new TransientException(
                "This server was unresponsive, and another server finished its commits."));
      } else {
        decision
            .committed()
            .complete(decision.batch() != null && committed.contains(decision.batch()));
      }
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
