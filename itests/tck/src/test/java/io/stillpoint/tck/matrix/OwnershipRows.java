package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-4: one owner at a time, and nothing of a former one's is recorded. */
final class OwnershipRows {
  private static final String GENERATION = "generation";
  private static final String STALE = "actions of a former owner after the takeover";
  private static final String ACTION = "BEFORE INSERT ON owned_actions FOR EACH ROW";

  private OwnershipRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        row(
            "takeover-race",
            store,
            false,
            expected("won/lost", "1/7", "2", "0"),
            OwnershipRows::takeovers));
    rows.add(
        new Row(
            "COORD-4",
            "takeover-race-control",
            store,
            MatrixMutants.replacedToken(store),
            false,
            expected("won/lost", "8/0", "9", "0"),
            OwnershipRows::takeovers));
    rows.add(
        row(
            "stale-owner-fenced",
            store,
            true,
            expected("answers", "Won FENCED RECORDED", "2", "0"),
            OwnershipRows::staleOwner));
    rows.add(
        new Row(
            "COORD-4",
            "stale-owner-control",
            store,
            MatrixMutants.comparedToken(store),
            true,
            expected("answers", "Won RECORDED RECORDED", "2", "1"),
            OwnershipRows::staleOwner));
    rows.add(
        row(
            "frozen-swap-owner",
            store,
            false,
            copied("StaleRevisionException StaleRevisionException", 0),
            OwnershipRows::frozenSwapOwner));
    rows.add(
        new Row(
            "COORD-4",
            "frozen-swap-owner-control",
            store,
            MatrixMutants.tableRevision(store),
            false,
            copied("load switch", 1),
            OwnershipRows::frozenSwapOwner));
    if (store == Store.POSTGRES) {
      rows.add(
          row(
              "action-race-fenced",
              store,
              true,
              expected("taken over while the action was recorded", "0", "2", "0"),
              OwnershipRows::actionRace));
      rows.add(
          new Row(
              "COORD-4",
              "action-race-control",
              store,
              MatrixMutants.heldOwner(),
              true,
              expected("taken over while the action was recorded", "1", "2", "0"),
              OwnershipRows::actionRace));
    }
    return rows;
  }

  private static Row row(
      String name, Store store, boolean quick, Map<String, String> expected, Row.Body body) {
    return new Row("COORD-4", name, store, null, quick, expected, body);
  }

  static Map<String, String> expected(String said, String value, String generation, String stale) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put(said, value);
    expected.put(GENERATION, generation);
    expected.put(STALE, stale);
    return expected;
  }

  private static void read(Run run) throws Exception {
    run.read(GENERATION, "SELECT generation FROM owners WHERE resource = 'r'");
    run.read(
        STALE,
        "SELECT count(*) FROM owned_actions a WHERE a.action = 'late' AND a.generation <"
            + " (SELECT generation FROM owners o WHERE o.resource = a.subject)");
  }

  private static void takeovers(Run run) throws Exception {
    List<String> answers;
    if (run.row().store() == Store.SQLITE) {
      WorkerProcess client = run.client();
      client.ask("begin r");
      client.ask("see r");
      answers = Arrays.asList(client.ask("race 8 takeover").split(",", -1));
    } else {
      List<WorkerProcess> clients = run.clients(8);
      clients.get(0).ask("begin r");
      Run.atOnce(clients, "see r");
      answers = Run.atOnce(clients, "takeover");
    }
    run.said(
        "won/lost",
        Collections.frequency(answers, "Won") + "/" + Collections.frequency(answers, "Lost"));
    read(run);
  }

  /** The old owner acts after a takeover, then the new one. */
  private static void staleOwner(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("begin r");
    client.ask("see r");
    String answers = client.ask("takeover");
    answers += " " + client.ask("record late");
    client.ask("see r");
    run.said("answers", answers + " " + client.ask("record own"));
    read(run);
  }

  /** A takeover comes while the owner's action is being recorded. */
  static void actionRace(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).ask("begin r");
    Run.atOnce(clients, "see r");
    try (Gate gate = new Gate(run, ACTION)) {
      clients.get(0).send("record own");
      gate.awaitOne();
      clients.get(1).send("takeover");
      run.await(
          "SELECT (SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype <> 'advisory') +"
              + " (SELECT count(*) FROM owners WHERE generation = 2)",
          "1");
      run.read(
          "taken over while the action was recorded",
          "SELECT count(*) FROM owners WHERE generation = 2");
    }
    clients.get(0).answer();
    clients.get(1).answer();
    read(run);
  }

  private static Map<String, String> copied(String answers, int late) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("the former owner's load and switch", answers);
    expected.put("entries of the former owner", Integer.toString(late));
    expected.put("entries of the owner", "1");
    return expected;
  }

  /**
   * The owner of a swap is frozen before it uploads to the copy and has it serve, and wakes when
   * another has taken the swap over. A SQLite file has one process: there it is only late.
   */
  private static void frozenSwapOwner(Run run) throws Exception {
    boolean sqlite = run.row().store() == Store.SQLITE;
    WorkerProcess former = run.client();
    WorkerProcess next = sqlite ? former : run.client();
    former.ask("copy create former");
    if (!sqlite) {
      former.signal("STOP");
      late(former);
    }
    next.ask("copy takeover next");
    next.ask("copy load next");
    if (sqlite) {
      late(former);
    } else {
      former.signal("CONT");
    }
    run.said("the former owner's load and switch", former.answer() + " " + former.answer());
    String items =
        run.value(
            sqlite
                ? "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB 'i[0-9]*'"
                : "SELECT relname FROM pg_class WHERE relname ~ '^t_.*_items$'");
    String entries = "SELECT count(*) FROM " + items + " WHERE v = ";
    String value = sqlite ? "CAST('%s' AS BLOB)" : "'%s'::bytea";
    run.read("entries of the former owner", entries + value.formatted("former"));
    run.read("entries of the owner", entries + value.formatted("next"));
  }

  private static void late(WorkerProcess owner) throws Exception {
    owner.send("copy load former");
    owner.send("copy switch former");
  }
}
