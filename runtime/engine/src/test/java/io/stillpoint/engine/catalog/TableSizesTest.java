package io.stillpoint.engine.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that slow size measurements do not delay other work. */
class TableSizesTest {
  private static final List<String> LARGE = List.of("Atlas", "Books", "Cities");

  private final CountDownLatch measuring = new CountDownLatch(LARGE.size());
  private final CountDownLatch measured = new CountDownLatch(1);

  private void measureSlowly(Deadline deadline) {
    measuring.countDown();
    try {
      if (!measured.await(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
        throw new TransientException("the scan timed out");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("interrupted", e);
    }
  }

  private static void create(TestEngine engine, String table) {
    engine.create(
        "{\"TableName\":\""
            + table
            + "\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
            + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
            + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}");
    engine.awaitStatus(table, "ACTIVE");
  }

  @Test
  @Tag("RT-2")
  @Tag("RT-3")
  void measurementsDoNotBlockAdmissionOrDrain() throws InterruptedException {
    try (TestBackend home = TestBackend.inMemory().before("measure", this::measureSlowly);
        TestBackend other = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      LARGE.forEach(table -> create(engine, table));
      assertTrue(
          measuring.await(10, TimeUnit.SECONDS),
          "DescribeTable starts a measurement for each table");

      Deadline limit = Deadline.after(Duration.ofSeconds(10));
      engine.addAndAwait("other", other);
      assertFalse(limit.hasPassed(), "another instance is admitted during the measurements");

      limit = Deadline.after(Duration.ofSeconds(5));
      assertEquals(
          0,
          engine.backends.suspensions().drain("local", limit),
          "measurements do not count as calls in flight");
      assertFalse(limit.hasPassed(), "the drain does not wait for measurements");
      measured.countDown();
    }
  }

  @Test
  @Tag("DDB-1")
  void measuresEmptyTableAgainSoonEvenIfThatWasSlow() {
    AtomicReference<Runnable> onMeasure = new AtomicReference<>(() -> {});
    try (TestBackend home =
            TestBackend.inMemory().before("measure", deadline -> onMeasure.get().run());
        TestEngine engine = TestEngine.on(home)) {
      create(engine, "Atlas");
      TableHandle atlas = engine.open("Atlas");
      TableInfo table =
          new TableInfo(
              atlas.definition(), atlas.definition().status(), atlas.revision(), atlas.instance());
      AtomicInteger measurements = new AtomicInteger();
      TableSizes sizes =
          new TableSizes(
              engine.backends,
              engine.backends.clock(),
              task -> {
                measurements.incrementAndGet();
                task.run();
              },
              Duration.ofSeconds(30));
      onMeasure.set(() -> engine.clock.advance(Duration.ofSeconds(1)));
      sizes.of(table);
      engine.clock.advance(Duration.ofSeconds(30));
      sizes.of(table);
      assertEquals(2, measurements.get());
    }
  }

  @Test
  @Tag("DDB-1")
  void delaysRetryAfterMeasurementTimesOut() {
    Thread caller = Thread.currentThread();
    AtomicInteger attempts = new AtomicInteger();
    try (TestBackend home =
            TestBackend.inMemory()
                .before(
                    "measure",
                    deadline -> {
                      if (Thread.currentThread() == caller) {
                        attempts.incrementAndGet();
                        throw new TransientException("the scan timed out");
                      }
                    });
        TestEngine engine = TestEngine.on(home)) {
      create(engine, "Atlas");
      TableHandle atlas = engine.open("Atlas");
      TableInfo table =
          new TableInfo(
              atlas.definition(), atlas.definition().status(), atlas.revision(), atlas.instance());
      TableSizes sizes =
          new TableSizes(engine.backends, engine.backends.clock(), Runnable::run, Duration.ZERO);
      assertEquals(Optional.empty(), sizes.of(table));
      assertEquals(Optional.empty(), sizes.of(table));
      assertEquals(1, attempts.get(), "the second lookup does not query the database");
    }
  }
}
