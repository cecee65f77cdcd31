package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Rows in which two processes interleave plain SQL on one SQLite file: one reads, the other writes,
 * and the first then writes based on its stale read. A deferred transaction rejects that write.
 * Without a transaction it violates the invariant.
 */
final class DeferredRows {
  private static final String REJECTED = "SQLITE_BUSY_SNAPSHOT";

  /** The three interleaved statements, and a query that counts the resulting violations. */
  private record Interleaving(
      String read, String concurrentWrite, String write, String violations) {}

  private static final Interleaving CLAIM =
      new Interleaving(
          "SELECT id FROM jobs WHERE state = 'READY' ORDER BY sequence LIMIT 1",
          "UPDATE jobs SET state = 'CLAIMED', generation = generation + 1 WHERE id = 'job'",
          "UPDATE jobs SET state = 'CLAIMED', generation = generation + 1 WHERE id = 'job'",
          "SELECT count(*) FROM jobs WHERE generation > 1");

  private static final Interleaving PUBLISH =
      new Interleaving(
          "SELECT revision FROM revisions WHERE key = 's'",
          "UPDATE revisions SET revision = revision + 1 WHERE key = 's'",
          "INSERT INTO publications (id, name, digest, epoch, parts) VALUES ('i', 'p', x'', 1, 0)",
          "SELECT count(*) FROM publications");

  private static final Interleaving ACT =
      new Interleaving(
          "SELECT token FROM owners WHERE resource = 'r'",
          "UPDATE owners SET generation = 2, token = 'next' WHERE resource = 'r'",
          "INSERT INTO owned_actions (kind, subject, action, owner, epoch, generation, token,"
              + " value) VALUES ('RESOURCE', 'r', 'late', 'x', 1, 1, 'first', x'')",
          "SELECT count(*) FROM owned_actions");

  private static final Interleaving MIGRATE =
      new Interleaving(
          "SELECT count(*) FROM migrations WHERE version = 99",
          "INSERT INTO migrations VALUES (99, 'first')",
          "INSERT INTO migrations VALUES (99, 'second')",
          "SELECT count(*) FROM migrations WHERE applied = 'second'");

  private DeferredRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    if (store == Store.SQLITE) {
      rows.addAll(pair("COORD-5", "claim", CLAIM));
      rows.addAll(pair("COORD-2", "publication", PUBLISH));
      rows.addAll(pair("COORD-4", "action", ACT));
      // No control for migrations: the primary key rejects a duplicate version in either case.
      rows.add(pair("COORD-6", "migration", MIGRATE).get(0));
    }
    return rows;
  }

  private static List<Row> pair(String requirement, String what, Interleaving interleaving) {
    return List.of(
        new Row(
            requirement,
            "deferred-" + what,
            Store.SQLITE,
            null,
            expected(REJECTED, "0"),
            run -> interleave(run, interleaving, true)),
        new Row(
            requirement,
            "naive-" + what,
            Store.SQLITE,
            MatrixMutants.bypassed("the transaction around read and write"),
            expected("1", "1"),
            run -> interleave(run, interleaving, false)));
  }

  private static Map<String, String> expected(String write, String violations) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("stale write", write);
    expected.put("violations", violations);
    return expected;
  }

  private static void interleave(Run run, Interleaving steps, boolean transaction)
      throws Exception {
    WorkerProcess setup = run.client();
    setup.call("add job");
    setup.call("counter s");
    setup.call("begin r");
    // The backend owns the file exclusively while its process runs.
    setup.kill();
    WorkerProcess first = run.launch(SqliteSession.class, List.of(run.file().toString()));
    WorkerProcess second = run.launch(SqliteSession.class, List.of(run.file().toString()));
    first.awaitReady();
    second.awaitReady();
    if (transaction) {
      first.call("BEGIN DEFERRED");
    }
    first.call(steps.read());
    require("1", second.call(steps.concurrentWrite()));
    run.observe("stale write", first.call(steps.write()));
    if (transaction) {
      first.call("COMMIT");
    }
    run.observeQuery("violations", steps.violations());
  }

  private static void require(String expected, String actual) {
    if (!actual.equals(expected)) {
      throw new AssertionError("the concurrent write returned " + actual);
    }
  }
}
