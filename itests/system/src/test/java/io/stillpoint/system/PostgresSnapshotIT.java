package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Tests exports of a PostgreSQL table that is modified or deleted during the export. */
@Tag("SNAP-1")
@OnPostgres
@ExtendWith(SharedServer.class)
class PostgresSnapshotIT {
  private static final int ITEMS = 300;

  /**
   * Pads the table to several 2 MB pages, so that the export reads most of them after the writes.
   */
  private static final String PADDING = "x".repeat(20_000);

  @TempDir Path folder;
  private final DynamoDbClient client;
  private final BundleContext context;
  private final ServiceHandle snapshots;

  PostgresSnapshotIT(DynamoDbClient client, FelixServer server) {
    this.client = client;
    context = server.context();
    snapshots = ServiceHandle.of(context, "io.stillpoint.engine.admin.Snapshots");
  }

  @Test
  void exportIgnoresLaterWrites() throws Exception {
    TestTable table = TestTable.withHashKey(client, "exported");
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < ITEMS; i++) {
      String pk = String.format("%05d", i);
      table.put(with(with(key(pk), "n", n(0)), "s", s(PADDING)));
      expected.add(
          "{\"Item\":{\"n\":{\"N\":\"0\"},\"pk\":{\"S\":\"" + pk + "\"},\"s\":{\"S\":\"…\"}}}");
    }
    Path exported = folder.resolve("exported.jsonl");
    CompletableFuture<Void> written = new CompletableFuture<Void>().orTimeout(60, TimeUnit.SECONDS);
    // The first progress callback, after one second, blocks the export until the writes finish.
    Predicate<Object> shouldContinue = progress -> written.join() == null;
    CompletableFuture<Void> export =
        CompletableFuture.runAsync(
            () -> Exports.export(snapshots, table.name(), exported, 150, shouldContinue));
    Waits.until(
        "the export's snapshot is open", () -> !((List<?>) snapshots.call("list")).isEmpty());
    for (int i = 0; i < ITEMS; i++) {
      String pk = String.format("%05d", i);
      if (i % 3 == 0) {
        client.deleteItem(d -> d.tableName(table.name()).key(key(pk)));
      } else {
        table.put(with(key(pk), "n", n(1)));
      }
      table.put(with(key(pk + "x"), "n", n(1)));
    }
    assertTrue(written.complete(null), "the writes finished within a minute");
    export.get(60, TimeUnit.SECONDS);
    List<String> lines =
        Files.readAllLines(exported).stream().map(line -> line.replace(PADDING, "…")).toList();
    assertEquals(expected, lines, "the items as of the snapshot, in key order");
  }

  /** Checks the data behind {@code poller:status}. */
  @Test
  @Tag("DROP-9")
  void reportsDeferredDropUntilExportEnds() throws Exception {
    ServiceHandle poller = ServiceHandle.of(context, "io.stillpoint.engine.admin.Poller");
    TestTable table = TestTable.withHashKey(client, "held");
    // Use several 2 MB pages, so that the snapshot stays open after the first.
    for (int i = 0; i < 20; i++) {
      table.put(with(key(String.format("%05d", i)), "s", s("x".repeat(300_000))));
    }
    AtomicBoolean canceled = new AtomicBoolean();
    Predicate<Object> shouldContinue = progress -> !canceled.get();
    CompletableFuture<Void> export =
        CompletableFuture.runAsync(() ->
            Exports.export(
                snapshots, table.name(), folder.resolve("held.jsonl"), 1, shouldContinue));
    Waits.until(
        "the export's snapshot is open", () -> !((List<?>) snapshots.call("list")).isEmpty());
    client.deleteTable(d -> d.tableName(table.name()));
    Waits.until(
        "the poller reports the blocking reader",
        () -> {
          String status = poller.call("status").toString();
          return status.contains("table=" + table.name() + ",")
              && status.contains("lockModes=[AccessShareLock]")
              && status.contains("session=pid ");
        });
    canceled.set(true);
    assertThrows(Exception.class, () -> export.get(60, TimeUnit.SECONDS));
    Waits.until(
        "the deferred drop has completed",
        () -> !poller.call("status").toString().contains("lockModes=[AccessShareLock]"));
    Waits.until(
        "the table is gone", () -> !client.listTables().tableNames().contains(table.name()));
  }
}
