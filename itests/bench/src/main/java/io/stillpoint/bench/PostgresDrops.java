package io.stillpoint.bench;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.bench.load.Items;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Ratios;
import io.stillpoint.bench.postgres.PostgresServer;
import io.stillpoint.bench.server.Folders;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.snapshot.Bulk;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** From the end of whoever kept a deleted table to the table's own (DROP-8). */
final class PostgresDrops {
  private static final int TRIALS = 100;
  private static final int READERS = 20;
  private static final int ITEMS = 1000;
  private static final Duration TIMER = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private PostgresDrops() {}

  static void run(Report report) throws IOException, InterruptedException, SQLException {
    report.heading(
        "postgres-drop: "
            + TRIALS
            + " tables of "
            + ITEMS
            + " items, deleted while a snapshot has them; the poller's own timer at "
            + TIMER.toSeconds()
            + " s; then "
            + READERS
            + " that another session reads");
    Path folder = Files.createTempDirectory(Scratch.folder(), "drops-");
    try (PostgresServer postgres = new PostgresServer(Scratch.folder())) {
      postgres.configure(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        Items.createTable(server.client());
      }
      StepListener slowTimer =
          new StepListener() {
            @Override
            public Duration dropRetryInterval() {
              return TIMER;
            }
          };
      try (PostgresInstance instance = postgres.open(slowTimer)) {
        afterSnapshots(instance, report);
      }
      try (PostgresInstance instance = postgres.open(StepListener.NONE)) {
        afterReaders(instance, postgres, report);
      }
    } finally {
      Folders.delete(folder);
    }
  }

  private static void afterSnapshots(PostgresInstance instance, Report report) throws IOException {
    StoredTable model = Bulk.table(instance.storage(), "bench");
    List<Double> millis = new ArrayList<>();
    for (int trial = 0; trial < TRIALS; trial++) {
      StoredTable table = create(instance, model, "deleted" + trial);
      TableSnapshot snapshot =
          instance.snapshots().openTableSnapshot(table.account(), table.name());
      try {
        delete(instance, table);
      } finally {
        snapshot.close();
      }
      millis.add(awaitGone(instance, table));
    }
    report.judge(Goal.atMost("Close to gone, median", "ms", 50), new Ratios(millis));
    Collections.sort(millis);
    report.judge(
        Goal.atMost("Close to gone, 95th percentile", "ms", 160),
        new Ratios(List.of(millis.get(TRIALS * 95 / 100 - 1))));
  }

  /** Nobody tells the poller of these, so what counts is when in its second they let go. */
  private static void afterReaders(
      PostgresInstance instance, PostgresServer postgres, Report report)
      throws IOException, InterruptedException, SQLException {
    StoredTable model = Bulk.table(instance.storage(), "bench");
    List<Double> millis = new ArrayList<>();
    try (Connection reader = postgres.connect();
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      for (int trial = 0; trial < READERS; trial++) {
        StoredTable table = create(instance, model, "read" + trial);
        statement.execute("SELECT count(*) FROM " + Bulk.postgresRelation(table));
        delete(instance, table);
        Thread.sleep(1000L * trial / READERS);
        reader.rollback();
        millis.add(awaitGone(instance, table));
      }
    }
    report.judge(
        Goal.atMost("A plain reader's end to gone, longest", "ms", 1100),
        new Ratios(List.of(Collections.max(millis))));
  }

  private static StoredTable create(PostgresInstance instance, StoredTable model, String name) {
    StoredTable table =
        instance
            .storage()
            .create(
                new NewTable(
                    TableId.random(), model.account(), name, Spaces.FIXED, model.document()),
                Deadline.after(PATIENCE));
    Bulk.load(instance.storage(), table, Bulk::item, Bulk.inOrder(ITEMS));
    return table;
  }

  private static void delete(PostgresInstance instance, StoredTable table) throws IOException {
    if (instance.storage().delete(table.id(), Deadline.after(PATIENCE)).isEmpty()) {
      throw new IOException("a table was dropped under its reader");
    }
  }

  /** Milliseconds until a table is gone. */
  private static double awaitGone(PostgresInstance instance, StoredTable table) throws IOException {
    long began = System.nanoTime();
    Deadline deadline = Deadline.after(PATIENCE);
    while (instance.storage().describe(table.id(), deadline).isPresent()) {
      if (deadline.hasPassed()) {
        throw new IOException("the table is still there after " + PATIENCE);
      }
    }
    return (System.nanoTime() - began) / 1e6;
  }
}
