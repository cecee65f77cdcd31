package io.stillpoint.bench;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures how soon PostgreSQL drops a deleted table after its last reader finishes (DROP-8). */
final class DeferredDropBenchmark {
  private static final int SNAPSHOT_TRIALS = 100;
  private static final int READER_TRIALS = 20;
  private static final int ITEMS = 1000;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Slows the poller's timer, so that a prompt drop must come from the snapshot's wake-up. */
  private static final StepListener SLOW_POLLER =
      new StepListener() {
        @Override
        public Duration dropRetryInterval() {
          return Duration.ofSeconds(10);
        }
      };

  private DeferredDropBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading(
        "postgres-drop: tables of %d items; %d held by a snapshot, %d by an external reader",
        ITEMS, SNAPSHOT_TRIALS, READER_TRIALS);
    try (Scratch folder = Scratch.create("drops");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      BulkLoader.createTable(folder);
      try (PostgresInstance instance = postgres.open(SLOW_POLLER)) {
        measureAfterSnapshots(instance, report);
      }
      try (PostgresInstance instance = postgres.open(StepListener.NONE);
          Connection reader = postgres.connect()) {
        measureAfterReaders(instance.storage(), reader, report);
      }
    }
  }

  private static void measureAfterSnapshots(PostgresInstance instance, Report report)
      throws IOException {
    List<Double> millis = new ArrayList<>();
    for (int trial = 0; trial < SNAPSHOT_TRIALS; trial++) {
      StoredTable table = create(instance.storage(), "deleted" + trial);
      TableSnapshot snapshot =
          instance
              .snapshots()
              .openTableSnapshot(
                  table.account(), table.name(), Deadline.after(Duration.ofSeconds(30)));
      try {
        delete(instance.storage(), table);
      } finally {
        snapshot.close();
      }
      millis.add(awaitDrop(instance.storage(), table));
    }
    Samples samples = new Samples(millis);
    double p95 = samples.values().get(SNAPSHOT_TRIALS * 95 / 100 - 1);
    report.evaluate(Goal.atMost("Snapshot close to drop, median", "ms", 50), samples);
    report.evaluate(Goal.atMost("Snapshot close to drop, p95", "ms", 160), p95);
  }

  private static void measureAfterReaders(StorageEngine storage, Connection reader, Report report)
      throws Exception {
    double maxMillis = 0;
    reader.setAutoCommit(false);
    try (Statement statement = reader.createStatement()) {
      for (int trial = 0; trial < READER_TRIALS; trial++) {
        StoredTable table = create(storage, "read" + trial);
        statement.execute("SELECT count(*) FROM " + BulkLoader.postgresRelation(table));
        delete(storage, table);
        // An external reader does not wake the poller, so spread the trials over its 1 s interval.
        Thread.sleep(1000L * trial / READER_TRIALS);
        reader.rollback();
        maxMillis = Math.max(maxMillis, awaitDrop(storage, table));
      }
    }
    report.evaluate(Goal.atMost("External rollback to drop, maximum", "ms", 1100), maxMillis);
  }

  private static StoredTable create(StorageEngine storage, String name) throws IOException {
    StoredTable model = BulkLoader.table(storage);
    NewTable request =
        new NewTable(TableId.random(), model.account(), name, Spaces.FIXED, model.document());
    StoredTable table = storage.create(request, Deadline.after(TIMEOUT));
    BulkLoader.load(storage, table, BulkLoader::item, BulkLoader.inOrder(ITEMS));
    return table;
  }

  private static void delete(StorageEngine storage, StoredTable table) throws IOException {
    if (storage.delete(table.id(), Deadline.after(TIMEOUT)).isEmpty()) {
      throw new IOException("Table " + table.name() + " was dropped while a reader held it");
    }
  }

  /** Waits until the table is dropped and returns the elapsed milliseconds. */
  private static double awaitDrop(StorageEngine storage, StoredTable table) throws IOException {
    long start = System.nanoTime();
    Deadline deadline = Deadline.after(TIMEOUT);
    while (storage.describe(table.id(), deadline).isPresent()) {
      if (deadline.hasPassed()) {
        throw new IOException("Table " + table.name() + " was not dropped within " + TIMEOUT);
      }
    }
    return (System.nanoTime() - start) / 1e6;
  }
}
