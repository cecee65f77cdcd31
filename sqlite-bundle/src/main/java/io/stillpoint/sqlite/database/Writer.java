package io.stillpoint.sqlite.database;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that writes, with group commit: it takes what is queued into one transaction, each
 * operation in a savepoint of its own so that one that fails does not undo the others, commits,
 * which syncs, and only then answers (LITE-6, DDB-12).
 */
final class Writer {
  /** A change of the database, run on the writer's thread inside a transaction. */
  interface Operation<T> {
    /**
     * Checks first, then writes; a refusal is a result like any other and has written nothing.
     *
     * @throws SQLException undoes this operation
     */
    T apply(Connection connection) throws SQLException;

    /** Whether it writes by at most one statement, which SQLite undoes by itself if it fails. */
    default boolean isSingleStatement() {
      return false;
    }

    /** About how many bytes it writes; bounds a group. */
    default long bytes() {
      return 0;
    }
  }

  /**
   * What keeps in step with transactions, called on the writer's thread before anyone is answered.
   */
  interface Listener {
    /**
     * One operation of the running transaction was undone, after it may have begun.
     *
     * @param connection inside the transaction
     */
    void undone(Connection connection) throws SQLException;

    void committed();

    void rolledBack();

    /**
     * The write lock was held longer than LITE-6 allows, or writers waited as long for something
     * else. Called afterwards.
     *
     * @param what one clause, for operators
     */
    void heldLong(String what);

    /** What callers are told of an error that ended their transaction. */
    String sentence(SQLException cause);

    /** The database must be closed; nothing more will be written through this writer. */
    void failed(SQLException cause);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Writer.class);
  private static final int QUEUE = 4096;
  private static final int GROUP = 512;
  private static final long GROUP_BYTES = 8L << 20;

  /**
   * A group takes no further operation after this, so that with its commit it stays under 50 ms.
   */
  private static final long GROUP_NANOS = Duration.ofMillis(20).toNanos();

  /** How much is written to the log before it is copied into the database. */
  private static final long LOG_BYTES = 4L << 20;

  private static final long LONG_NANOS = Duration.ofMillis(50).toNanos();

  private final String instance;
  private final Connection connection;
  private final Lock turn;
  private final Listener listener;
  private final LongSupplier nanoTime;
  private final ArrayBlockingQueue<WriteTask<?>> queue = new ArrayBlockingQueue<>(QUEUE);
  private final Thread thread;
  private final List<WriteTask<?>> group = Collections.synchronizedList(new ArrayList<>());

  /** What was taken off the queue last to begin a transaction, which may wait for its turn. */
  private volatile WriteTask<?> first;

  private volatile String stopped;
  private volatile boolean checkpointWanted;
  private volatile LongSupplier logFileBytes = () -> Checkpointer.KEPT_BYTES;

  /** The writer's thread's: how many bytes the log had when it could not be copied whole; or 0. */
  private long kept;

  /** The writer's thread's: the log is large, so that only its rest is to be copied here. */
  private boolean behind;

  /**
   * @param turn held during each transaction; what an in-memory database's readers take too
   * @param nanoTime {@link System#nanoTime}, or what a test has in its place
   */
  Writer(
      String instance, Connection connection, Lock turn, Listener listener, LongSupplier nanoTime) {
    this.instance = instance;
    this.connection = connection;
    this.turn = turn;
    this.listener = listener;
    this.nanoTime = nanoTime;
    thread = Threads.create("stillpoint-sqlite-writer-" + instance, this::run);
  }

  void start() {
    thread.start();
  }

  /** Runs an operation and waits for its end, at most to the deadline. */
  <T> Written<T> write(Operation<T> operation, Deadline deadline) {
    return queued(operation, deadline).await();
  }

  /**
   * Queues an operation. Does not block; {@link #watch} keeps its deadline.
   *
   * @return its end; completes on the writer's thread, before the next transaction, or on one that
   *     ends it
   */
  <T> CompletionStage<Written<T>> submit(Operation<T> operation, Deadline deadline) {
    return queued(operation, deadline).outcome();
  }

  private <T> WriteTask<T> queued(Operation<T> operation, Deadline deadline) {
    WriteTask<T> task = new WriteTask<>(operation, deadline);
    String reason = stopped;
    if (reason != null) {
      task.notApplied(reason);
    } else if (!queue.offer(task)) {
      task.notApplied("the write queue is full (" + QUEUE + " operations)");
    } else if (stopped != null) {
      refuseQueued();
    }
    return task;
  }

  /**
   * Answers what is queued or runs and whose deadline has passed. Called several times a second.
   */
  void watch() {
    queue.forEach(WriteTask::expire);
    taken().forEach(WriteTask::expire);
  }

  /** What is no longer queued and may not have ended. */
  private List<WriteTask<?>> taken() {
    List<WriteTask<?>> taken = new ArrayList<>();
    WriteTask<?> waiting = first;
    if (waiting != null) {
      taken.add(waiting);
    }
    for (WriteTask<?> task : group.toArray(WriteTask[]::new)) {
      taken.add(task);
    }
    return taken;
  }

  /** How many operations wait. */
  int queued() {
    return queue.size();
  }

  /**
   * Asks for a checkpoint between two transactions; see {@link Checkpointer}.
   *
   * @param fileBytes tells then to what length the log's file is cut when the log is begun anew
   */
  void checkpoint(LongSupplier fileBytes) {
    logFileBytes = fileBytes;
    checkpointWanted = true;
  }

  private void run() {
    while (stopped == null) {
      WriteTask<?> next = next();
      first = next;
      if (next != null) {
        turn.lock();
        try {
          transaction(next);
          copyLog();
        } catch (SQLException e) {
          LOG.warn("Instance {}: a checkpoint failed: {}", instance, e.getMessage());
        } finally {
          turn.unlock();
        }
      }
    }
    refuseQueued();
  }

  /**
   * Keeps the log short while it can: SQLite begins it anew only after it was copied whole, which
   * under load only the thread that writes can do. A log that goes on growing costs more than the
   * copy, since each commit then also syncs where the file has grown to.
   */
  private void copyLog() throws SQLException {
    if (stopped != null || (behind && !checkpointWanted)) {
      return;
    }
    Checkpointer.Progress log = Checkpointer.look(connection);
    if (checkpointWanted || (log.left() >= LOG_BYTES && log.log() - kept >= LOG_BYTES)) {
      if (checkpointWanted) {
        checkpointWanted = false;
        connection.limitLogFile(logFileBytes.getAsLong());
      }
      long began = nanoTime.getAsLong();
      // One that fails is tried again when the log has grown, not after each transaction.
      kept = log.log();
      Checkpointer.Progress progress = Checkpointer.passive(connection);
      kept = progress.isWhole() ? 0 : progress.log();
      behind = progress.isLarge() && !progress.isWhole();
      long nanos = nanoTime.getAsLong() - began;
      if (nanos > LONG_NANOS) {
        listener.heldLong(
            "writers waited "
                + millis(nanos)
                + " for a checkpoint of "
                + progress.log()
                + " bytes");
      }
    }
  }

  private WriteTask<?> next() {
    try {
      return queue.poll(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      return null;
    }
  }

  private void transaction(WriteTask<?> begins) {
    long began = nanoTime.getAsLong();
    long bytes = 0;
    group.clear();
    try {
      connection.execute("BEGIN IMMEDIATE");
      for (WriteTask<?> task = begins; task != null; task = more(began, bytes)) {
        if (task.start()) {
          group.add(task);
          bytes += task.bytes();
          run(task);
        }
      }
    } catch (SQLException e) {
      begins.notApplied(listener.sentence(e));
      abandon(e, false);
      return;
    }
    long ran = nanoTime.getAsLong();
    try {
      connection.execute("COMMIT");
    } catch (SQLException e) {
      abandon(e, Failures.leavesCommitUnknown(e));
      return;
    }
    long ended = nanoTime.getAsLong();
    listener.committed();
    answer(WriteTask::done);
    if (ended - began > LONG_NANOS) {
      listener.heldLong(
          "a transaction of "
              + group.size()
              + " operations and "
              + bytes
              + " bytes held the write lock for "
              + millis(ended - began)
              + ", of them to sync "
              + millis(ended - ran));
    }
  }

  /** Not under the list's lock: what depends on an answer runs here, and others watch deadlines. */
  private void answer(Consumer<WriteTask<?>> end) {
    for (WriteTask<?> task : group) {
      end.accept(task);
    }
  }

  private static String millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
  }

  private WriteTask<?> more(long began, long bytes) {
    boolean full =
        group.size() >= GROUP || bytes >= GROUP_BYTES || nanoTime.getAsLong() - began > GROUP_NANOS;
    return full ? null : queue.poll();
  }

  /** One operation. An error that SQLite may answer by ending the transaction ends the group. */
  private void run(WriteTask<?> task) throws SQLException {
    boolean savepoint = !task.isSingleStatement();
    if (savepoint) {
      connection.execute("SAVEPOINT operation");
    }
    try {
      task.run(connection);
    } catch (SQLException e) {
      if (Failures.endsTransaction(e)) {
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
    listener.undone(connection);
    group.remove(task);
    task.failed(cause);
  }

  /** Ends a group that was not committed, or perhaps was. */
  private void abandon(SQLException cause, boolean unknown) {
    connection.rollback();
    listener.rolledBack();
    String reason = listener.sentence(cause);
    if (unknown) {
      answer(task -> task.unknown(reason));
    } else {
      answer(task -> task.notApplied(reason));
    }
    if (unknown || Failures.closesDatabase(cause)) {
      stopped = reason;
      listener.failed(cause);
    }
  }

  private void refuseQueued() {
    for (WriteTask<?> task = queue.poll(); task != null; task = queue.poll()) {
      task.notApplied(stopped);
    }
  }

  /** Refuses what is queued and what comes later, and interrupts what runs. Never blocks. */
  void abort(String reason) {
    stopped = reason;
    thread.interrupt();
    connection.interrupt();
    refuseQueued();
  }

  /** Waits for the thread's end after {@link #abort}; says whether it came within the bound. */
  boolean awaitEnd(Duration bound) {
    if (Thread.currentThread() == thread || thread.getState() == Thread.State.NEW) {
      return true;
    }
    try {
      thread.join(Math.max(1, bound.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }

  /** Answers what still runs after {@link #abort}: its end can no longer be waited for. */
  void giveUpRunning() {
    taken().forEach(task -> task.giveUp(stopped));
  }
}
