package io.stillpoint.sqlite.database;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests group commit: grouping, failure isolation and the timing of acknowledgments. */
class WriterTest {
  @TempDir Path folder;

  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final AtomicInteger commits = new AtomicInteger();
  private final AtomicInteger undone = new AtomicInteger();
  private final ReentrantLock connectionLock = new ReentrantLock();

  /** The writer's clock. */
  private final AtomicLong clock = new AtomicLong();

  private final List<String> slowWrites = Collections.synchronizedList(new ArrayList<>());
  private volatile Runnable atCommit = () -> {};
  private volatile SQLException failure;
  private Path file;
  private Connection connection;
  private Connection reader;
  private Writer writer;

  @BeforeEach
  void open() throws SQLException {
    file = folder.resolve("t.db");
    connection = Connection.openWriter(file);
    connection.enableWal();
    connection.executeOnce("CREATE TABLE t (k INTEGER PRIMARY KEY)");
    reader = Connection.openReader(file);
    writer =
        new Writer(
            "t",
            connection,
            connectionLock,
            new Writer.Listener() {
              @Override
              public void onOperationUndone(Connection c) {
                undone.incrementAndGet();
              }

              @Override
              public void onCommit() {
                commits.incrementAndGet();
                atCommit.run();
              }

              @Override
              public void onRollback() {}

              @Override
              public void onSlowWrite(String what) {
                slowWrites.add(what);
              }

              @Override
              public String describe(SQLException cause) {
                return cause.getMessage();
              }

              @Override
              public void onFatalError(SQLException cause) {
                failure = cause;
              }
            },
            clock::get);
    writer.start();
  }

  @AfterEach
  void close() {
    writer.abort("the test ended");
    assertTrue(writer.awaitTermination(Duration.ofSeconds(10)), "the writer ends");
    callers.shutdownNow();
    reader.close();
    connection.close();
  }

  private <T> CompletableFuture<WriteOutcome<T>> write(Writer.Operation<T> operation) {
    return CompletableFuture.supplyAsync(() -> writer.write(operation, inSeconds(20)), callers);
  }

  private static Writer.Operation<Integer> insert(int... keys) {
    return c -> {
      for (int key : keys) {
        c.executeOnce("INSERT INTO t VALUES (" + key + ")");
      }
      return keys.length;
    };
  }

  private List<Long> keys(Connection from) throws SQLException {
    List<Long> keys = new ArrayList<>();
    try (var rows = from.prepare("SELECT k FROM t ORDER BY k").executeQuery()) {
      while (rows.next()) {
        keys.add(rows.getLong(1));
      }
    }
    return keys;
  }

  /** Blocks the writer inside an operation until the latch is released. */
  private CompletableFuture<WriteOutcome<Integer>> holdUntil(CountDownLatch queued)
      throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<WriteOutcome<Integer>> held =
        write(c -> {
          begun.countDown();
          try {
            assertTrue(queued.await(20, TimeUnit.SECONDS), "the others are queued");
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
          return 0;
        });
    assertTrue(begun.await(20, TimeUnit.SECONDS), "the writer begins");
    return held;
  }

  private void awaitQueued(int count) {
    Deadline deadline = inSeconds(20);
    while (writer.queueSize() < count) {
      assertFalse(deadline.hasPassed(), "waited 20 s for " + count + " queued operations");
      Thread.onSpinWait();
    }
  }

  @Test
  @Tag("LITE-6")
  void isolatesFailedOperationWithinGroup() throws Exception {
    CountDownLatch queued = new CountDownLatch(1);
    var held = holdUntil(queued);
    var first = write(insert(1, 2));
    awaitQueued(1);
    var fails = write(insert(3, 4, 1));
    awaitQueued(2);
    var throwing =
        write(c -> {
          c.executeOnce("INSERT INTO t VALUES (5)");
          throw new IllegalStateException("on purpose");
        });
    awaitQueued(3);
    var last = write(insert(6, 3));
    awaitQueued(4);
    queued.countDown();

    assertInstanceOf(WriteOutcome.Committed.class, held.get(20, TimeUnit.SECONDS));
    assertInstanceOf(WriteOutcome.Committed.class, first.get(20, TimeUnit.SECONDS));
    assertInstanceOf(WriteOutcome.Failed.class, fails.get(20, TimeUnit.SECONDS));
    assertInstanceOf(WriteOutcome.Failed.class, throwing.get(20, TimeUnit.SECONDS));
    assertInstanceOf(WriteOutcome.Committed.class, last.get(20, TimeUnit.SECONDS));
    assertEquals(List.of(1L, 2L, 3L, 6L), keys(reader));
    assertEquals(2, undone.get());
    assertTrue(commits.get() < 5, commits + " commits for 5 operations");
  }

  @Test
  @Tag("LITE-6")
  @Tag("DDB-12")
  void acknowledgesOnlyAfterSyncedCommit() throws Exception {
    assertEquals(2, connection.queryLong("PRAGMA synchronous"), "2 is FULL: a sync at each commit");
    assertEquals(1, connection.queryLong("PRAGMA fullfsync"), "macOS needs F_FULLFSYNC");
    assertEquals(1, connection.queryLong("PRAGMA checkpoint_fullfsync"));
    CountDownLatch committed = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    atCommit =
        () -> {
          committed.countDown();
          try {
            assertTrue(go.await(20, TimeUnit.SECONDS));
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        };
    var write = write(insert(1));
    assertTrue(committed.await(20, TimeUnit.SECONDS), "the commit");
    assertEquals(List.of(1L), keys(reader), "another connection sees it");
    assertFalse(write.isDone(), "acknowledged before the commit listener returned");
    go.countDown();
    assertInstanceOf(WriteOutcome.Committed.class, write.get(20, TimeUnit.SECONDS));
  }

  @Test
  @Tag("LITE-6")
  void limitsGroupByTime() throws Exception {
    Writer.Operation<Integer> slow =
        c -> {
          clock.addAndGet(Duration.ofMillis(8).toNanos());
          return 0;
        };
    // Operations finish 8, 16 and 24 ms into the group, so the third is the last.
    assertEquals(List.of(3, 3, 1), groups(7, slow), "[LITE-6/group-time] operations per group");
  }

  @Test
  @Tag("LITE-6")
  void reportsOnlyTransactionsOver50Millis() {
    for (long millis : new long[] {50, 51}) {
      Writer.Operation<Integer> operation =
          c -> {
            clock.addAndGet(Duration.ofMillis(millis).toNanos());
            return 0;
          };
      assertInstanceOf(WriteOutcome.Committed.class, writer.write(operation, inSeconds(20)));
    }
    // Once the next write is acknowledged, the previous one has been reported.
    assertInstanceOf(WriteOutcome.Committed.class, writer.write(c -> 0, inSeconds(20)));
    assertEquals(
        List.of(
            "a transaction of 1 operations and 0 bytes held the write lock for 51 ms, "
                + "including a sync of 0 ms"),
        slowWrites,
        "[LITE-6/long-holds-logged]");
  }

  @Test
  @Tag("LITE-6")
  void limitsGroupByBytes() throws Exception {
    Writer.Operation<Integer> large =
        new Writer.Operation<>() {
          @Override
          public Integer apply(Connection c) {
            return 0;
          }

          @Override
          public long bytes() {
            return 3L << 20;
          }
        };
    assertEquals(List.of(3, 3, 1), groups(7, large), "[LITE-6/group-bytes] operations per group");
  }

  /** Queues an operation {@code count} times and returns the size of each resulting group. */
  private List<Integer> groups(int count, Writer.Operation<Integer> operation) throws Exception {
    CountDownLatch queued = new CountDownLatch(1);
    var held = holdUntil(queued);
    AtomicInteger ran = new AtomicInteger();
    List<Integer> taken = new ArrayList<>();
    atCommit =
        () -> {
          int now = ran.getAndSet(0);
          if (now > 0) {
            taken.add(now);
          }
        };
    List<CompletableFuture<WriteOutcome<Integer>>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(
          writer
              .submit(
                  new Writer.Operation<Integer>() {
                    @Override
                    public Integer apply(Connection c) throws SQLException {
                      ran.incrementAndGet();
                      return operation.apply(c);
                    }

                    @Override
                    public long bytes() {
                      return operation.bytes();
                    }
                  },
                  inSeconds(20))
              .toCompletableFuture());
    }
    // Advance the clock so that the blocking operation ends its group.
    clock.addAndGet(Duration.ofMillis(21).toNanos());
    queued.countDown();
    assertInstanceOf(WriteOutcome.Committed.class, held.get(20, TimeUnit.SECONDS));
    for (var one : all) {
      assertInstanceOf(WriteOutcome.Committed.class, one.get(20, TimeUnit.SECONDS));
    }
    return taken;
  }

  @Test
  @Tag("LITE-6")
  void acknowledgedWriteIsVisible() throws Exception {
    for (int i = 0; i < 200; i++) {
      int key = i;
      assertInstanceOf(WriteOutcome.Committed.class, writer.write(insert(key), inSeconds(20)));
      assertEquals(1, reader.queryLong("SELECT count(*) FROM t WHERE k = " + key));
    }
  }

  @Test
  void skipsExpiredOperation() throws Exception {
    CountDownLatch queued = new CountDownLatch(1);
    var held = holdUntil(queued);
    WriteOutcome<Integer> late = writer.write(insert(1), Deadline.after(Duration.ofMillis(30)));
    assertInstanceOf(WriteOutcome.NotApplied.class, late);
    queued.countDown();
    assertInstanceOf(WriteOutcome.Committed.class, held.get(20, TimeUnit.SECONDS));
    assertInstanceOf(WriteOutcome.Committed.class, writer.write(insert(2), inSeconds(20)));
    assertEquals(List.of(2L), keys(reader));
  }

  /** No caller blocks on these operations, so only the periodic check can expire them. */
  @Test
  @Tag("DDB-12")
  void expiresQueuedAndRunningOperations() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Deadline deadline = Deadline.after(Duration.ofMillis(200));
    var runs =
        writer
            .submit(
                c -> {
                  c.executeOnce("INSERT INTO t VALUES (1)");
                  begun.countDown();
                  try {
                    assertTrue(go.await(20, TimeUnit.SECONDS), "the test releases the operation");
                  } catch (InterruptedException e) {
                    throw new AssertionError(e);
                  }
                  return 1;
                },
                deadline)
            .toCompletableFuture();
    assertTrue(begun.await(20, TimeUnit.SECONDS), "the operation begins");
    var waits = writer.submit(insert(2), deadline).toCompletableFuture();
    writer.enforceDeadlines();
    assertTrue(
        deadline.hasPassed() || (!runs.isDone() && !waits.isDone()),
        "completed before the deadline");
    Deadline limit = inSeconds(20);
    while (!deadline.hasPassed()) {
      Thread.onSpinWait();
    }
    writer.enforceDeadlines();
    assertFalse(limit.hasPassed(), "the deadline check must not block");
    assertInstanceOf(WriteOutcome.Unknown.class, runs.getNow(null));
    assertInstanceOf(WriteOutcome.NotApplied.class, waits.getNow(null));
    go.countDown();
    assertInstanceOf(WriteOutcome.Committed.class, writer.write(insert(3), inSeconds(20)));
    assertEquals(List.of(1L, 3L), keys(reader));
  }

  /** Holds the connection lock, as copying an in-memory table for a snapshot does. */
  @Test
  @Tag("DDB-12")
  void expiresOrAbortsOperationWaitingForLock() throws Exception {
    connectionLock.lock();
    try {
      assertInstanceOf(
          WriteOutcome.NotApplied.class,
          awaitFirstTask(Duration.ofMillis(50), () -> writer.enforceDeadlines()));
    } finally {
      connectionLock.unlock();
    }
    assertInstanceOf(WriteOutcome.Committed.class, writer.write(insert(2), inSeconds(20)));
    connectionLock.lock();
    try {
      Runnable abort =
          () -> {
            writer.abort("stopped");
            writer.abandonInFlight();
          };
      assertInstanceOf(
          WriteOutcome.NotApplied.class, awaitFirstTask(Duration.ofSeconds(60), abort));
    } finally {
      connectionLock.unlock();
    }
    assertTrue(writer.awaitTermination(Duration.ofSeconds(10)), "the writer ends");
    assertEquals(List.of(2L), keys(reader));
  }

  /**
   * Queues an operation, waits for the writer to take it, and repeats an action until it completes.
   */
  private WriteOutcome<Integer> awaitFirstTask(Duration time, Runnable action) {
    var first = writer.submit(insert(1), Deadline.after(time)).toCompletableFuture();
    Deadline limit = inSeconds(10);
    while (writer.queueSize() > 0) {
      assertFalse(limit.hasPassed(), "the writer takes it");
      Thread.onSpinWait();
    }
    while (!first.isDone()) {
      assertFalse(limit.hasPassed(), "the operation never completed");
      action.run();
    }
    return first.join();
  }

  @Test
  void abortCompletesQueuedAndRunningOperations() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    var runs =
        write(c -> {
          c.executeOnce("INSERT INTO t VALUES (1)");
          running.countDown();
          return c.queryLong(
              "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*)"
                  + " FROM n");
        });
    assertTrue(running.await(20, TimeUnit.SECONDS), "the endless operation begins");
    var waits = write(insert(2));
    awaitQueued(1);
    long began = System.nanoTime();
    while (!runs.isDone() || !waits.isDone()) {
      // An interrupt before the statement's first step is lost, so repeat it.
      writer.abort("stopped");
      assertTrue(System.nanoTime() - began < TimeUnit.SECONDS.toNanos(10), "abort ends the calls");
      Thread.onSpinWait();
    }
    assertInstanceOf(WriteOutcome.NotApplied.class, runs.get());
    assertInstanceOf(WriteOutcome.NotApplied.class, waits.get());
    assertEquals(List.of(), keys(reader));
    assertInstanceOf(WriteOutcome.NotApplied.class, writer.write(insert(3), inSeconds(1)));
    assertEquals(null, failure);
  }
}
