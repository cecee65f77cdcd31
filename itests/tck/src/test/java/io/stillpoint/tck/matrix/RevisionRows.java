package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-1: a stale revision is refused. */
final class RevisionRows {
  private static final int ROUNDS = 20;
  private static final int WRITERS = 8;

  static final String ACCEPTED = "SELECT count(*) - 1 FROM revision_ledger WHERE key = 'k'";

  static final String DUPLICATES =
      "SELECT count(*) - count(DISTINCT revision) FROM revision_ledger";

  private RevisionRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>(races(store));
    if (store == Store.SQLITE) {
      Map<String, String> expected = ledger(4000, "0");
      expected.put("the copy's integrity", "ok");
      expected.put("the copy's writes, more than 20 and fewer than all", "true");
      expected.put("the copy's lost updates", "0");
      rows.add(
          new Row(
              "COORD-7",
              "online-backup-under-writers",
              store,
              null,
              false,
              expected,
              RevisionRows::backup));
    }
    return rows;
  }

  private static List<Row> races(Store store) {
    return List.of(
        new Row(
            "COORD-1",
            "cas",
            store,
            null,
            true,
            expected(ROUNDS + "/" + ROUNDS * (WRITERS - 1) + "/0", ROUNDS, "0"),
            RevisionRows::race),
        new Row(
            "COORD-1",
            "blind-control",
            store,
            MatrixMutants.revision(store),
            true,
            expected(ROUNDS * WRITERS + "/0/0", ROUNDS * WRITERS, Integer.toString(140)),
            RevisionRows::race),
        new Row(
            "COORD-1",
            "cas-processes",
            store,
            null,
            false,
            ledger(4 * 4 * ROUNDS, "0"),
            RevisionRows::manyWriters));
  }

  private static Map<String, String> expected(String wins, int accepted, String lost) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("wins/conflicts/busy", wins);
    expected.putAll(ledger(accepted, lost));
    return expected;
  }

  private static Map<String, String> ledger(int accepted, String lost) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("accepted writes in the ledger", Integer.toString(accepted));
    expected.put("lost updates", lost);
    expected.put("revisions twice", "0");
    return expected;
  }

  private static void race(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("counter k");
    run.said("wins/conflicts/busy", client.ask("cas k " + WRITERS + " " + ROUNDS));
    read(run);
  }

  /** On SQLite all writers are of the one process that may have the file. */
  private static void manyWriters(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(run.row().store() == Store.SQLITE ? 1 : 4);
    clients.get(0).ask("counter k");
    Run.atOnce(clients, "race " + 16 / clients.size() + " count k " + ROUNDS);
    read(run);
  }

  /** A copy by SQLite's own online backup while four writers count. */
  private static void backup(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("counter k");
    client.send("race 4 count k 1000");
    run.await("SELECT CASE WHEN (" + ACCEPTED + ") > 20 THEN 1 ELSE 0 END", "1");
    Path copy = run.backup();
    try (Reader reader = Reader.sqlite(copy, false)) {
      run.said("the copy's integrity", reader.value("PRAGMA integrity_check"));
      int writes = Integer.parseInt(reader.value(ACCEPTED));
      run.said(
          "the copy's writes, more than 20 and fewer than all",
          writes > 20 && writes < 4000 ? "true" : "false: " + writes);
      run.said("the copy's lost updates", reader.value(lost(Store.SQLITE)));
    }
    client.answer();
    read(run);
  }

  static String lost(Store store) {
    String value =
        store == Store.SQLITE
            ? "CAST(CAST(value AS TEXT) AS INTEGER)"
            : "convert_from(value, 'UTF8')::bigint";
    return "SELECT (" + ACCEPTED + ") - (SELECT " + value + " FROM revisions WHERE key = 'k')";
  }

  private static void read(Run run) throws Exception {
    run.read("accepted writes in the ledger", ACCEPTED);
    run.read("lost updates", lost(run.row().store()));
    run.read("revisions twice", DUPLICATES);
  }
}
