package io.stillpoint.sqlite.database;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open database: one writer, some readers. Ends for good at {@link #end} or at the first error
 * after which it may not be trusted; whoever opened it then opens another.
 *
 * <p>An in-memory database has one connection, which readers and the writer use in turn: SQLite
 * shares memory between connections only with table locks, under which readers and writers refuse
 * each other.
 */
public final class Database {
  /** A read. */
  public interface Query<T> extends Readers.Query<T> {}

  /** A change. */
  public interface Operation<T> extends Writer.Operation<T> {}

  /** Keeps in step with transactions, on the writer's thread, before anyone is answered. */
  public interface Follower {
    /** One operation of the running transaction was undone, after it may have begun. */
    void operationUndone(Connection connection) throws SQLException;

    void transactionCommitted();

    void transactionRolledBack();
  }

  private static final Logger LOG = LoggerFactory.getLogger(Database.class);
  private static final Duration STOP_BOUND = Duration.ofMillis(800);

  /** How long after its deadline a call may be noticed. */
  private static final Duration WATCHING = Duration.ofMillis(50);

  private static final int ROOM_BYTES = 64 << 10;

  private final String instance;
  private final Path path;
  private final Lock turn = new ReentrantLock(true);
  private final Consumer<String> onFailure;
  private final Connection writing;
  private final Writer writer;
  private final Readers readers;

  /** Two threads: a checkpoint takes as long as the disk does, and deadlines do not wait for it. */
  private final ScheduledExecutorService housekeeping;

  /** Null in memory. */
  private final FileWatch files;

  private final LongReaders longReaders;
  private Checkpointer checkpointer;
  private volatile String loss;
  private volatile Follower follower =
      new Follower() {
        @Override
        public void operationUndone(Connection connection) {}

        @Override
        public void transactionCommitted() {}

        @Override
        public void transactionRolledBack() {}
      };

  private Database(
      String instance,
      Path path,
      Connection writing,
      List<Connection> reading,
      FileWatch files,
      Consumer<String> onFailure) {
    this.instance = instance;
    this.path = path;
    this.writing = writing;
    this.files = files;
    this.onFailure = onFailure;
    writer = new Writer(instance, writing, turn, new Events(), System::nanoTime);
    readers = new Readers(reading);
    longReaders = new LongReaders(path, this::about, this::fail);
    housekeeping =
        Executors.newScheduledThreadPool(
            2, Threads.factory("stillpoint-sqlite-housekeeping-" + instance));
  }

  /**
   * Opens a database and brings its schema up to date.
   *
   * @param path a real path, owned by the caller; null for a new in-memory database
   * @param onFailure told once, with a sentence for people, when it has ended by an error
   */
  public static Database open(
      String instance, Path path, int readerCount, Consumer<String> onFailure)
      throws DatabaseException {
    NativeLibrary.load();
    String place = path == null ? "memory" : path.toString();
    Connection writing = null;
    List<Connection> opened = new ArrayList<>();
    try {
      // Before SQLite sees it: with an empty file it would delete the log that lies beside it.
      if (path != null && path.toFile().length() == 0) {
        RecoveryEpoch.requireNoneBefore(path);
      }
      writing = Connection.writer(path);
      opened.add(writing);
      if (!Migrations.requireOurs(writing, place) && path != null) {
        RecoveryEpoch.requireNoneBefore(path);
      }
      if (path != null) {
        writing.enterWal();
      }
      Migrations.apply(writing, place);
      requireRoom(writing);
      RecoveryEpoch.raise(writing, path);
      List<Connection> reading = new ArrayList<>();
      if (path == null) {
        reading.add(writing);
      } else {
        for (int i = 0; i < readerCount; i++) {
          Connection reader = Connection.reader(path);
          opened.add(reader);
          reading.add(reader);
        }
      }
      FileWatch files = path == null ? null : new FileWatch(path);
      Database database = new Database(instance, path, writing, reading, files, onFailure);
      if (path != null) {
        Connection checkpoints = Connection.writer(path);
        checkpoints.enterWal();
        database.checkpointer = new Checkpointer(path, checkpoints, database.writer);
      }
      return database;
    } catch (IOException e) {
      opened.forEach(Connection::close);
      throw new DatabaseException(path + " cannot be looked at (" + e + ").", false, e);
    } catch (SQLException e) {
      opened.forEach(Connection::close);
      throw new DatabaseException(Failures.sentence(e, path), Failures.isDamage(e), e);
    } catch (DatabaseException e) {
      opened.forEach(Connection::close);
      throw e;
    }
  }

  /**
   * Writes and syncs a little, so that a disk that is full, broken or read-only shows now and not
   * at the first user's write (OPS-9).
   */
  private static void requireRoom(Connection connection) throws SQLException {
    connection.executeOnce(
        "INSERT OR REPLACE INTO meta VALUES ('room', hex(zeroblob(" + ROOM_BYTES / 2 + ")))");
    connection.executeOnce("DELETE FROM meta WHERE name = 'room'");
  }

  /** Begins to serve. */
  public void start(Follower transactions) {
    follower = transactions;
    writer.start();
    ScheduledFuture<?> unused =
        housekeeping.scheduleWithFixedDelay(
            this::watchDeadlines, WATCHING.toMillis(), WATCHING.toMillis(), TimeUnit.MILLISECONDS);
    if (checkpointer != null) {
      unused =
          housekeeping.scheduleWithFixedDelay(this::watchFiles, 500, 500, TimeUnit.MILLISECONDS);
    }
  }

  private void watchDeadlines() {
    readers.watch();
    writer.watch();
  }

  private void watchFiles() {
    if (files.look() == null) {
      runCheckpoint();
    } else {
      // Nothing more is acknowledged into files that nobody will find.
      writer.abort(files.what());
      onFailure.accept(files.what());
    }
  }

  private void runCheckpoint() {
    try {
      checkpointer.run();
    } catch (SQLException e) {
      LOG.warn("Instance {}: a checkpoint failed: {}", instance, Failures.sentence(e, path));
    } catch (RuntimeException e) {
      LOG.warn("Instance {}: a checkpoint failed", instance, e);
    }
  }

  /**
   * Reads on a free connection. Not for a thread inside an operation.
   *
   * @throws TransientException if it could not begin, or was cut short
   * @throws InternalException if SQLite refused it
   */
  public <T> T read(Query<T> query, Deadline deadline) {
    try {
      if (path == null) {
        return inTurn(query, deadline);
      }
      return readers.read(query, deadline);
    } catch (Readers.BusyException e) {
      throw new TransientException(about(e.getMessage()), e);
    } catch (SQLException e) {
      if (Failures.isInterrupt(e)) {
        throw new TransientException(about("the read was cut short"), e);
      }
      if (Failures.closesDatabase(e)) {
        fail(e);
        throw new TransientException(about(Failures.sentence(e, path)), e);
      }
      throw new InternalException(about(Failures.sentence(e, path)), e);
    } catch (DamagedException e) {
      throw new InternalException(about(e.getMessage()), e);
    }
  }

  private <T> T inTurn(Query<T> query, Deadline deadline)
      throws SQLException, Readers.BusyException {
    try {
      if (!turn.tryLock(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
        throw new Readers.BusyException("the database was busy to the deadline");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Readers.BusyException("the calling thread was interrupted");
    }
    try {
      return readers.read(query, deadline);
    } finally {
      turn.unlock();
    }
  }

  /**
   * Queues a change. Does not block.
   *
   * @return completes when it ended, at the latest some 50 ms after the deadline, on the thread
   *     that writes or one that watches; what depends on it must not block
   */
  public <T> CompletionStage<Written<T>> submit(Operation<T> operation, Deadline deadline) {
    return writer.submit(operation, deadline);
  }

  /**
   * Runs a change whose caller has no use for the fine print. Blocks at most to the deadline.
   *
   * @throws TransientException if it was not applied
   * @throws OutcomeUnknownException if it may have been
   * @throws InternalException if SQLite refused it
   */
  public <T> T change(Operation<T> operation, Deadline deadline) {
    return result(writer.write(operation, deadline));
  }

  /**
   * Runs several such changes, which may share transactions; each is applied whole or not at all,
   * in their order. Returns when all have ended.
   *
   * @return their results, unless one failed: then as {@link #change}
   */
  public <T> List<T> changeAll(List<Operation<T>> operations, Deadline deadline) {
    List<CompletableFuture<Written<T>>> submitted =
        operations.stream()
            .map(operation -> submit(operation, deadline).toCompletableFuture())
            .toList();
    List<Written<T>> ended = submitted.stream().map(CompletableFuture::join).toList();
    return ended.stream().map(this::result).toList();
  }

  private <T> T result(Written<T> written) {
    if (written instanceof Written.Done<T> done) {
      return done.result();
    }
    if (written instanceof Written.NotApplied<T> not) {
      throw new TransientException(about(not.reason()));
    }
    if (written instanceof Written.Unknown<T> unknown) {
      throw new OutcomeUnknownException(about(unknown.reason()));
    }
    Exception cause = ((Written.Failed<T>) written).cause();
    throw new InternalException(about(cause.getMessage()), cause);
  }

  public boolean inMemory() {
    return path == null;
  }

  /** How large the write-ahead log is now, in bytes; 0 in memory. */
  public long logBytes() {
    return checkpointer == null ? 0 : checkpointer.logBytes();
  }

  /** Its long reads, each on a connection of its own. */
  public LongReaders longReaders() {
    return longReaders;
  }

  private String about(String what) {
    return "Instance '" + instance + "': " + what;
  }

  private void fail(SQLException cause) {
    onFailure.accept(Failures.sentence(cause, path));
  }

  /** Makes every call return within a second and refuses later ones. Never blocks. */
  public void abort(String reason) {
    longReaders.abort(reason);
    readers.stop(reason);
    writer.abort(reason);
    try {
      var unused =
          housekeeping.schedule(
              () -> {
                if (!writer.awaitEnd(Duration.ZERO)) {
                  writer.giveUpRunning();
                }
              },
              STOP_BOUND.toMillis(),
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // It is being closed: that answers them.
    }
  }

  /**
   * Ends every call. Takes a second at most: what is not written by then is answered as unknown,
   * since a sync cannot be cut short.
   *
   * @return whether all have come back; {@link #close} waits for the others
   */
  public boolean end(String reason) {
    longReaders.abort(reason);
    readers.stop(reason);
    writer.abort(reason);
    housekeeping.shutdownNow();
    if (checkpointer != null) {
      checkpointer.interrupt();
    }
    Deadline deadline = Deadline.after(STOP_BOUND);
    boolean ended = awaitCalls();
    while (!ended && !deadline.hasPassed()) {
      ended = awaitCalls();
    }
    if (!ended) {
      writer.giveUpRunning();
    }
    return ended;
  }

  /**
   * Closes every native handle after {@link #end}, however long the calls take that still use one.
   * If the file was lost, what it held is saved first, which takes as long as the disk does.
   *
   * @param onRescue told of that before anything is waited for, perhaps twice, with a sentence for
   *     people
   */
  public void close(Consumer<String> onRescue) {
    tellOfLoss(onRescue);
    while (!awaitCalls()) {
      // A handle that is in use cannot be closed, whoever is in a hurry.
      boolean unused = Thread.interrupted();
    }
    if (path == null) {
      // The readers' connection was the only one.
      return;
    }
    checkpointer.close();
    boolean lost = files.look() != null;
    try {
      if (lost) {
        onRescue.accept(files.saving());
        loss = files.rescue(writing);
      }
    } finally {
      writing.close();
    }
    if (lost) {
      files.removeLog();
    } else {
      removeLog();
    }
  }

  private void tellOfLoss(Consumer<String> onRescue) {
    if (files != null && files.look() != null) {
      onRescue.accept(files.saving());
    }
  }

  /**
   * Waits a little for the calls that were ended, and closes the readers that are idle.
   *
   * @return whether no call uses a handle any more
   */
  private boolean awaitCalls() {
    // In memory the writer may wait for a read, which an interrupt between two statements missed.
    readers.watch();
    try {
      return writer.awaitEnd(WATCHING)
          && housekeeping.awaitTermination(WATCHING.toMillis(), TimeUnit.MILLISECONDS)
          && longReaders.end()
          && readers.close(Deadline.after(WATCHING));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * After {@link #close}: what became of a file that was deleted, replaced or cut while it was
   * open, in one sentence with the next step; null if nothing is to be done.
   */
  public String loss() {
    return loss;
  }

  /**
   * SQLite copies the log back and removes it when the last handle closes, but not by a handle that
   * was interrupted, as all of ours were: so one more is opened.
   */
  private void removeLog() {
    try (Connection last = Connection.writer(path)) {
      last.number("SELECT count(*) FROM sqlite_schema");
    } catch (SQLException e) {
      LOG.warn("Instance {}: its log is left for the next start: {}", instance, e.getMessage());
    }
  }

  private final class Events implements Writer.Listener {
    private final LongHolds longHolds = new LongHolds(System::nanoTime);

    @Override
    public void undone(Connection connection) throws SQLException {
      follower.operationUndone(connection);
    }

    @Override
    public void committed() {
      follower.transactionCommitted();
    }

    @Override
    public void rolledBack() {
      follower.transactionRolledBack();
    }

    @Override
    public void heldLong(String what) {
      // For the file alone: none of them asks anything of the operator.
      longHolds.line(what).ifPresent(line -> LOG.info("Instance {}: {}", instance, line));
    }

    @Override
    public String sentence(SQLException cause) {
      return Failures.sentence(cause, path);
    }

    @Override
    public void failed(SQLException cause) {
      fail(cause);
    }
  }
}
