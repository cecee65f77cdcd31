package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-1 rows: an update with a stale revision is rejected. */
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
      expected.put("backup integrity", "ok");
      expected.put("backup taken during the writes", "true");
      expected.put("lost updates in the backup", "0");
      rows.add(
          new Row(
              "COORD-7",
              "online-backup-under-writers",
              store,
              null,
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
            expected(ROUNDS + "/" + ROUNDS * (WRITERS - 1) + "/0", ROUNDS, "0"),
            RevisionRows::race),
        new Row(
            "COORD-1",
            "blind-control",
            store,
            MatrixMutants.noRevisionCheck(store),
            expected(ROUNDS * WRITERS + "/0/0", ROUNDS * WRITERS, Integer.toString(140)),
            RevisionRows::race),
        new Row(
            "COORD-1",
            "cas-processes",
            store,
            null,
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
    expected.put("duplicate revisions", "0");
    return expected;
  }

  private static void race(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter k");
    run.observe("wins/conflicts/busy", client.call("cas k " + WRITERS + " " + ROUNDS));
    read(run);
  }

  /** Runs 16 writers in four processes, or in one process on SQLite. */
  private static void manyWriters(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(run.row().store() == Store.SQLITE ? 1 : 4);
    clients.get(0).call("counter k");
    Run.broadcast(clients, "race " + 16 / clients.size() + " count k " + ROUNDS);
    read(run);
  }

  /** Takes a SQLite online backup while four writers increment a counter. */
  private static void backup(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter k");
    client.send("race 4 count k 1000");
    run.await("SELECT CASE WHEN (" + ACCEPTED + ") > 20 THEN 1 ELSE 0 END", "1");
    Path copy = run.backup();
    try (IndependentReader reader = IndependentReader.sqlite(copy, false)) {
      run.observe("backup integrity", reader.query("PRAGMA integrity_check"));
      int writes = Integer.parseInt(reader.query(ACCEPTED));
      run.observe(
          "backup taken during the writes",
          writes > 20 && writes < 4000 ? "true" : "false: " + writes);
      run.observe("lost updates in the backup", reader.query(lostUpdatesSql(Store.SQLITE)));
    }
    client.receive();
    read(run);
  }

  static String lostUpdatesSql(Store store) {
    String value =
        store == Store.SQLITE
            ? "CAST(CAST(value AS TEXT) AS INTEGER)"
            : "convert_from(value, 'UTF8')::bigint";
    return "SELECT (" + ACCEPTED + ") - (SELECT " + value + " FROM revisions WHERE key = 'k')";
  }

  private static void read(Run run) throws Exception {
    run.observeQuery("accepted writes in the ledger", ACCEPTED);
    run.observeQuery("lost updates", lostUpdatesSql(run.row().store()));
    run.observeQuery("duplicate revisions", DUPLICATES);
  }
}
