package io.stillpoint.sqlite.database;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all writes on one thread with group commit (LITE-6, DDB-12). Queued operations share a
 * transaction. Each runs in its own savepoint, so one failure does not undo the others. Callers are
 * acknowledged only after the commit is synced.
 */
final class Writer {
  /** A write that runs on the writer thread inside a transaction. */
  interface Operation<T> {
    /**
     * Checks its preconditions, then writes. A failed precondition is returned as a normal result,
     * before anything is written.
     *
     * @throws SQLException to roll back this operation
     */
    T apply(Connection connection) throws SQLException;

    /** Returns whether at most one statement writes. Such an operation needs no savepoint. */
    default boolean isSingleStatement() {
      return false;
    }

    /**
     * Returns the approximate bytes that the operation has written or holds in its result. They
     * count toward the group's size limit.
     */
    default long bytes() {
      return 0;
    }
  }

  /**
   * Observes transactions on the writer thread. Commits and rollbacks are reported before callers
   * are notified.
   */
  interface Listener {
    /**
     * Called after one operation was rolled back, possibly partway through.
     *
     * @param connection still inside the transaction
     */
    void onOperationUndone(Connection connection) throws SQLException;

    void onCommit();

    void onRollback();

    /**
     * Called after a transaction or checkpoint delayed writes for longer than LITE-6 allows.
     *
     * @param message a clause for the log
     */
    void onSlowWrite(String message);

    /** Returns the message that callers receive for an error that ended their transaction. */
    String describe(SQLException cause);

    /** Called after a fatal error. The writer has stopped and the database must be closed. */
    void onFatalError(SQLException cause);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Writer.class);
  private static final int QUEUE_CAPACITY = 4096;
  private static final int MAX_GROUP_SIZE = 512;
  private static final long MAX_GROUP_BYTES = 8L << 20;

  /** A group stops taking operations after this time, to stay under 50 ms including its commit. */
  private static final long MAX_GROUP_NANOS = Duration.ofMillis(20).toNanos();

  /** WAL growth that triggers a checkpoint. */
  static final long CHECKPOINT_BYTES = 8L << 20;

  private static final long SLOW_NANOS = Duration.ofMillis(50).toNanos();

  private final String instance;
  private final Connection connection;
  private final Lock connectionLock;
  private final Listener listener;
  private final LongSupplier nanoTime;
  private final ArrayBlockingQueue<WriteTask<?>> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final Thread thread;
  private final List<WriteTask<?>> group = Collections.synchronizedList(new ArrayList<>());

  /**
   * The task that starts the current group. It has left the queue but may be waiting for the lock.
   */
  private volatile @Nullable WriteTask<?> first;

  private volatile @Nullable String stopReason;
  private volatile boolean checkpointRequested;
  private volatile LongSupplier logFileBytes = () -> Checkpointer.RETAINED_BYTES;

  /** WAL size at the last checkpoint if that was incomplete, otherwise 0. Writer thread only. */
  private long pinnedWalBytes;

  /** True while a large WAL is left to the {@link Checkpointer}. Writer thread only. */
  private boolean checkpointDeferred;

  /**
   * Creates a writer without starting it.
   *
   * @param connectionLock held during each transaction; readers of an in-memory database also take
   *     it
   * @param nanoTime the monotonic clock, replaceable in tests
   */
  Writer(
      String instance,
      Connection connection,
      Lock connectionLock,
      Listener listener,
      LongSupplier nanoTime) {
    this.instance = instance;
    this.connection = connection;
    this.connectionLock = connectionLock;
    this.listener = listener;
    this.nanoTime = nanoTime;
    thread = Threads.create("stillpoint-sqlite-writer-" + instance, this::run);
  }

  void start() {
    thread.start();
  }

  /** Runs an operation and waits for its outcome, at most until the deadline. */
  <T> WriteOutcome<T> write(Operation<T> operation, Deadline deadline) {
    return enqueue(operation, deadline).await();
  }

  /**
   * Queues an operation without blocking. {@link #enforceDeadlines} enforces its deadline.
   *
   * @return the outcome, completed on the writer thread before the next transaction, or on the
   *     thread that expires or aborts the operation
   */
  <T> CompletionStage<WriteOutcome<T>> submit(Operation<T> operation, Deadline deadline) {
    return enqueue(operation, deadline).outcome();
  }

  private <T> WriteTask<T> enqueue(Operation<T> operation, Deadline deadline) {
    WriteTask<T> task = new WriteTask<>(operation, deadline);
    String reason = stopReason;
    if (reason != null) {
      task.markNotApplied(reason);
    } else if (!queue.offer(task)) {
      task.markNotApplied("the write queue is full (" + QUEUE_CAPACITY + " operations)");
    } else if (stopReason != null) {
      // The writer stopped after the first check, and may already have emptied the queue.
      rejectQueued();
    }
    return task;
  }

  /**
   * Completes queued and running tasks whose deadline has passed. Called several times a second.
   */
  void enforceDeadlines() {
    queue.forEach(WriteTask::expire);
    inFlight().forEach(WriteTask::expire);
  }

  /** Returns the tasks that have left the queue and may still be incomplete. */
  private List<WriteTask<?>> inFlight() {
    List<WriteTask<?>> inFlight = new ArrayList<>();
    WriteTask<?> waiting = first;
    if (waiting != null) {
      inFlight.add(waiting);
    }
    for (WriteTask<?> task : group.toArray(WriteTask[]::new)) {
      inFlight.add(task);
    }
    return inFlight;
  }

  /** Returns the number of queued operations. */
  int queueSize() {
    return queue.size();
  }

  /**
   * Requests a checkpoint after the next transaction; see {@link Checkpointer}.
   *
   * @param fileBytes supplies the size to which the WAL file is truncated at its next reset
   */
  void requestCheckpoint(LongSupplier fileBytes) {
    logFileBytes = fileBytes;
    checkpointRequested = true;
  }

  private void run() {
    while (stopReason == null) {
      WriteTask<?> next = next();
      first = next;
      if (next != null) {
        connectionLock.lock();
        try {
          runGroup(next);
          checkpointIfDue();
        } catch (SQLException e) {
          LOG.warn("Instance {}: a checkpoint failed: {}", instance, e.getMessage());
        } finally {
          connectionLock.unlock();
        }
      }
    }
    rejectQueued();
  }

  /**
   * Keeps the WAL short. SQLite resets it only after a complete checkpoint, which under load only
   * the writer thread can achieve. A growing WAL costs more than the checkpoint, because every
   * commit must then also sync the file's new length.
   */
  private void checkpointIfDue() throws SQLException {
    if (stopReason != null || (checkpointDeferred && !checkpointRequested)) {
      return;
    }
    Checkpointer.Progress log = Checkpointer.status(connection);
    if (checkpointRequested) {
      checkpointRequested = false;
      connection.limitLogFile(logFileBytes.getAsLong());
      checkpoint(log);
    } else if (log.remaining() >= CHECKPOINT_BYTES
        && log.walBytes() - pinnedWalBytes >= CHECKPOINT_BYTES) {
      // An open reader can keep a checkpoint from completing. The second test spaces the retries.
      checkpoint(log);
    }
  }

  /** Copies as much of the WAL to the database file as open readers allow. Writes wait for it. */
  private void checkpoint(Checkpointer.Progress log) throws SQLException {
    long start = nanoTime.getAsLong();
    // If this checkpoint fails, retry when the WAL has grown, not after every transaction.
    pinnedWalBytes = log.walBytes();
    Checkpointer.Progress progress = Checkpointer.passive(connection);
    pinnedWalBytes = progress.isComplete() ? 0 : progress.walBytes();
    checkpointDeferred = progress.isLarge() && !progress.isComplete();
    long nanos = nanoTime.getAsLong() - start;
    if (nanos > SLOW_NANOS) {
      listener.onSlowWrite(
          "writers waited "
              + millis(nanos)
              + " for a checkpoint of "
              + progress.walBytes()
              + " bytes");
    }
  }

  private @Nullable WriteTask<?> next() {
    try {
      return queue.poll(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      return null;
    }
  }

  private void runGroup(WriteTask<?> firstTask) {
    long start = nanoTime.getAsLong();
    long bytes = 0;
    group.clear();
    try {
      connection.execute("BEGIN IMMEDIATE");
      for (WriteTask<?> task = firstTask; task != null; task = nextInGroup(start, bytes)) {
        if (task.start()) {
          group.add(task);
          run(task);
          bytes += task.bytes();
        }
      }
    } catch (SQLException e) {
      // If BEGIN failed, the first task has not joined the group.
      firstTask.markNotApplied(listener.describe(e));
      failGroup(e, false);
      return;
    }
    long commitStart = nanoTime.getAsLong();
    try {
      connection.execute("COMMIT");
    } catch (SQLException e) {
      failGroup(e, SqliteErrors.leavesCommitUnknown(e));
      return;
    }
    long ended = nanoTime.getAsLong();
    listener.onCommit();
    completeGroup(WriteTask::markCommitted);
    if (ended - start > SLOW_NANOS) {
      listener.onSlowWrite(
          "a transaction of "
              + group.size()
              + " operations and "
              + bytes
              + " bytes held the write lock for "
              + millis(ended - start)
              + ", including a sync of "
              + millis(ended - commitStart));
    }
  }

  /**
   * Completes the group's tasks. Does not lock the list: dependent actions run here and must not
   * block the deadline checks.
   */
  private void completeGroup(Consumer<WriteTask<?>> completion) {
    for (WriteTask<?> task : group) {
      completion.accept(task);
    }
  }

  private static String millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
  }

  private @Nullable WriteTask<?> nextInGroup(long start, long bytes) {
    boolean full =
        group.size() >= MAX_GROUP_SIZE
            || bytes >= MAX_GROUP_BYTES
            || nanoTime.getAsLong() - start > MAX_GROUP_NANOS;
    return full ? null : queue.poll();
  }

  /** Runs one operation. Rethrows errors that may have rolled back the whole transaction. */
  private void run(WriteTask<?> task) throws SQLException {
    boolean savepoint = !task.isSingleStatement();
    if (savepoint) {
      connection.execute("SAVEPOINT operation");
    }
    try {
      task.run(connection);
    } catch (SQLException e) {
      if (SqliteErrors.endsTransaction(e)) {
        throw e;
      }
      undo(task, savepoint, e);
      return;
    } catch (RuntimeException e) {
      undo(task, savepoint, e);
      return;
    }
    if (savepoint) {
      connection.execute("RELEASE operation");
    }
  }

  private void undo(WriteTask<?> task, boolean savepoint, Exception cause) throws SQLException {
    if (savepoint) {
      connection.execute("ROLLBACK TO operation");
      connection.execute("RELEASE operation");
    }
    listener.onOperationUndone(connection);
    group.remove(task);
    task.markFailed(cause);
  }

  /** Rolls back after an error, and completes the group's tasks as not applied or unknown. */
  private void failGroup(SQLException cause, boolean unknown) {
    connection.rollback();
    listener.onRollback();
    String reason = listener.describe(cause);
    if (unknown) {
      completeGroup(task -> task.markUnknown(reason));
    } else {
      completeGroup(task -> task.markNotApplied(reason));
    }
    if (unknown || SqliteErrors.isFatal(cause)) {
      stopReason = reason;
      listener.onFatalError(cause);
    }
  }

  private void rejectQueued() {
    for (WriteTask<?> task = queue.poll(); task != null; task = queue.poll()) {
      task.markNotApplied(reasonForStop());
    }
  }

  private String reasonForStop() {
    return Objects.requireNonNull(stopReason, "the writer has not been stopped");
  }

  /** Rejects queued and future operations, and interrupts the running one. Does not block. */
  void abort(String reason) {
    stopReason = reason;
    thread.interrupt();
    connection.interrupt();
    rejectQueued();
  }

  /** Waits for the thread to exit after {@link #abort}. Returns false on timeout. */
  boolean awaitTermination(Duration timeout) {
    if (Thread.currentThread() == thread || thread.getState() == Thread.State.NEW) {
      return true;
    }
    try {
      thread.join(Math.max(1, timeout.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }

  /** Completes the tasks still running after {@link #abort}, so that their callers stop waiting. */
  void abandonInFlight() {
    inFlight().forEach(task -> task.abandon(reasonForStop()));
  }
}
