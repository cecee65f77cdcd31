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

/** COORD-7 and COORD-8: restored state, and an unrelated write. */
final class OtherRows {
  private OtherRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row("COORD-7", "restored", store, null, true, restored("FENCED"), OtherRows::restored));
    rows.add(
        new Row(
            "COORD-7",
            "restored-control",
            store,
            MatrixMutants.epoch(store),
            true,
            restored("RECORDED"),
            OtherRows::restored));
    rows.add(
        new Row(
            "COORD-8",
            "unrelated-writer",
            store,
            null,
            false,
            Map.of("answer", "Created", "longest write, ms", "<100", "publications", "1"),
            OtherRows::unrelated));
    if (store == Store.SQLITE) {
      rows.add(
          new Row(
              "COORD-8",
              "unrelated-writer-of-a-held-file",
              store,
              MatrixMutants.bypassed("the one writer of a file"),
              false,
              Map.of("answer", "TransientException", "waited, ms", ">=1000", "written", "0"),
              OtherRows::heldFile));
    }
    return rows;
  }

  /**
   * What the bound of COORD-8 is for: a program that bypasses the writer's queue and holds a write
   * transaction makes the unrelated write wait, and fail.
   */
  private static void heldFile(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("patience 3000");
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite:" + run.file());
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      long began = System.nanoTime();
      run.said("answer", client.ask("counter u"));
      run.said("waited, ms", (System.nanoTime() - began) / 1_000_000);
      statement.execute("ROLLBACK");
    }
    run.read("written", "SELECT count(*) FROM revisions");
  }

  private static Map<String, String> restored(String answer) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("token from before the restore", answer);
    expected.put("generation", "1");
    expected.put("epoch rose", "1");
    return expected;
  }

  /** A copy of the time of an owner's first token is restored; its mark stays as it is. */
  private static void restored(Run run) throws Exception {
    WorkerProcess first = run.client();
    first.ask("begin r");
    first.ask("see r");
    String token = first.ask("token");
    String epoch = token.split(" ", -1)[3];
    first.kill();
    copy(run, true);
    WorkerProcess second = run.begin();
    second.awaitReady();
    second.ask("see r");
    second.ask("takeover");
    second.kill();
    copy(run, false);
    WorkerProcess third = run.begin();
    third.awaitReady();
    third.ask("use " + token);
    run.said("token from before the restore", third.ask("record late"));
    run.read("generation", "SELECT generation FROM owners WHERE resource = 'r'");
    run.read(
        "epoch rose",
        "SELECT CASE WHEN number > " + epoch + " THEN 1 ELSE 0 END FROM recovery_epoch");
  }

  private static void copy(Run run, boolean out) throws Exception {
    if (run.row().store() == Store.POSTGRES) {
      String live = run.database();
      String copy = live + "_copy";
      if (out) {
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
      Path from = out ? live : copy;
      Path to = out ? copy : live;
      Files.deleteIfExists(to);
      if (Files.exists(from)) {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.deleteIfExists(Path.of(run.file() + "-shm"));
  }

  private static void unrelated(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("counter u");
    String[] answer = client.ask("longpublish 7000 u").split(" ", -1);
    run.said("answer", answer[0]);
    run.said("longest write, ms", answer[1]);
    run.read("publications", "SELECT count(*) FROM publications");
  }
}
