package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the source leaves open about SQLite: two processes that write one file by plain SQL and are
 * made to interleave. In a deferred transaction, which has read before it writes, the later one is
 * refused; without a transaction around look and write, it does harm.
 */
final class DeferredRows {
  private static final String REFUSED = "SQLITE_BUSY_SNAPSHOT";

  /** Look, the other's change, and the write that rests on the look. */
  private record Interleaving(String look, String other, String write, String harm) {}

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
      // The same number cannot be recorded twice, so the naive one would fail as well.
      rows.add(pair("COORD-6", "migration", MIGRATE).get(0));
    }
    return rows;
  }

  private static List<Row> pair(String semantic, String what, Interleaving interleaving) {
    return List.of(
        new Row(
            semantic,
            "deferred-" + what,
            Store.SQLITE,
            null,
            false,
            expected(REFUSED, "0"),
            run -> interleave(run, interleaving, true)),
        new Row(
            semantic,
            "naive-" + what,
            Store.SQLITE,
            MatrixMutants.bypassed("the transaction around look and write"),
            false,
            expected("1", "1"),
            run -> interleave(run, interleaving, false)));
  }

  private static Map<String, String> expected(String write, String harm) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("the later write", write);
    expected.put("harm done", harm);
    return expected;
  }

  private static void interleave(Run run, Interleaving steps, boolean transaction)
      throws Exception {
    WorkerProcess maker = run.client();
    maker.ask("add job");
    maker.ask("counter s");
    maker.ask("begin r");
    // The file has one owner, as long as that lives.
    maker.kill();
    WorkerProcess first = run.begin(SqliteSession.class, List.of(run.file().toString()));
    WorkerProcess second = run.begin(SqliteSession.class, List.of(run.file().toString()));
    first.awaitReady();
    second.awaitReady();
    if (transaction) {
      first.ask("BEGIN DEFERRED");
    }
    first.ask(steps.look());
    require("1", second.ask(steps.other()));
    run.said("the later write", first.ask(steps.write()));
    if (transaction) {
      first.ask("COMMIT");
    }
    run.read("harm done", steps.harm());
  }

  private static void require(String wanted, String said) {
    if (!said.equals(wanted)) {
      throw new AssertionError("the other's change answers " + said);
    }
  }
}
