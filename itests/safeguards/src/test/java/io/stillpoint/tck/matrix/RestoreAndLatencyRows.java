package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteDataSource;

/**
 * Rows for COORD-7 (a restore fences old tokens) and COORD-8 (a publication does not delay
 * unrelated writes).
 */
final class RestoreAndLatencyRows {
  private RestoreAndLatencyRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row(
            "COORD-7",
            "restored",
            store,
            null,
            restored("FENCED"),
            RestoreAndLatencyRows::restored));
    rows.add(
        new Row(
            "COORD-7",
            "restored-control",
            store,
            MatrixMutants.noEpochCheck(store),
            restored("RECORDED"),
            RestoreAndLatencyRows::restored));
    rows.add(
        new Row(
            "COORD-8",
            "unrelated-writer",
            store,
            null,
            Map.of("response", "Created", "longest write, ms", "<100", "publications", "1"),
            RestoreAndLatencyRows::unrelated));
    rows.add(
        new Row(
            "COORD-8",
            "unrelated-writer-untimed",
            store,
            null,
            Map.of("response", "Created", "unrelated rows", "1", "publications", "1"),
            store == Store.SQLITE
                ? RestoreAndLatencyRows::writeAroundPublication
                : RestoreAndLatencyRows::writeInsidePublication));
    if (store == Store.SQLITE) {
      rows.add(
          new Row(
              "COORD-8",
              "unrelated-writer-of-a-held-file",
              store,
              MatrixMutants.bypassed("the single writer"),
              Map.of("response", "TransientException", "waited, ms", ">=1000", "written", "0"),
              RestoreAndLatencyRows::heldFile));
    }
    return rows;
  }

  /**
   * Shows why COORD-8 bounds transactions: a long write transaction makes an unrelated write wait
   * and then fail.
   */
  private static void heldFile(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("timeout 3000");
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite:" + run.file());
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      long began = System.nanoTime();
      run.observe("response", client.call("counter u"));
      run.observe("waited, ms", (System.nanoTime() - began) / 1_000_000);
      statement.execute("ROLLBACK");
    }
    run.observeQuery("written", "SELECT count(*) FROM revisions");
  }

  private static Map<String, String> restored(String response) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("token from before the restore", response);
    expected.put("generation", "1");
    expected.put("epoch increased", "1");
    return expected;
  }

  /** Restores a backup taken while the first token was valid. The epoch mark is not restored. */
  private static void restored(Run run) throws Exception {
    WorkerProcess first = run.client();
    first.call("begin r");
    first.call("see r");
    String token = first.call("token");
    String epoch = token.split(" ", -1)[3];
    first.kill();
    copy(run, true);
    WorkerProcess second = run.launch();
    second.awaitReady();
    second.call("see r");
    second.call("takeover");
    second.kill();
    copy(run, false);
    WorkerProcess third = run.launch();
    third.awaitReady();
    third.call("use " + token);
    run.observe("token from before the restore", third.call("record late"));
    run.observeQuery("generation", "SELECT generation FROM owners WHERE resource = 'r'");
    run.observeQuery(
        "epoch increased",
        "SELECT CASE WHEN number > " + epoch + " THEN 1 ELSE 0 END FROM recovery_epoch");
  }

  private static void copy(Run run, boolean toBackup) throws Exception {
    if (run.row().store() == Store.POSTGRES) {
      String live = run.database();
      String copy = live + "_copy";
      if (toBackup) {
        run.server().copy(live, copy);
      } else {
        run.server().drop(live);
        run.server().copy(copy, live);
        run.server().drop(copy);
      }
      return;
    }
    for (String suffix : List.of("", "-wal")) {
      Path live = Path.of(run.file() + suffix);
      Path copy = Path.of(run.file() + ".copy" + suffix);
      Path from = toBackup ? live : copy;
      Path to = toBackup ? copy : live;
      Files.deleteIfExists(to);
      if (Files.exists(from)) {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.deleteIfExists(Path.of(run.file() + "-shm"));
  }

  /**
   * SQLite has one writer, so writes take turns with the publication. A failed write fails the
   * command.
   */
  private static void writeAroundPublication(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter u");
    observePublication(run, client.call("longpublish 500 u"));
    run.observeQuery("unrelated rows", "SELECT count(*) FROM revisions");
  }

  /** The write must commit while the publication is held in the middle of its transaction. */
  private static void writeInsidePublication(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    String revision = clients.get(0).call("counter s");
    try (Gate gate = new Gate(run, "BEFORE INSERT ON publication_parts FOR EACH ROW")) {
      clients.get(0).send("publish p d 8 s " + revision);
      gate.awaitBlocked();
      clients.get(1).call("counter u");
      run.observeQuery("unrelated rows", "SELECT count(*) FROM revisions WHERE key = 'u'");
    }
    observePublication(run, clients.get(0).receive());
  }

  private static void observePublication(Run run, String response) throws Exception {
    run.observe("response", response.split(" ", -1)[0]);
    run.observeQuery("publications", "SELECT count(*) FROM publications");
  }

  private static void unrelated(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter u");
    String[] response = client.call("longpublish 7000 u").split(" ", -1);
    run.observe("response", response[0]);
    run.observe("longest write, ms", response[1]);
    run.observeQuery("publications", "SELECT count(*) FROM publications");
  }
}
