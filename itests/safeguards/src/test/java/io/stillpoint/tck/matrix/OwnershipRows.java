package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-4 rows: a resource has one owner at a time, and former owners are fenced. */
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
            expected("won/lost", "1/7", "2", "0"),
            OwnershipRows::takeovers));
    rows.add(
        new Row(
            "COORD-4",
            "takeover-race-control",
            store,
            MatrixMutants.noReplacedTokenCheck(store),
            expected("won/lost", "8/0", "9", "0"),
            OwnershipRows::takeovers));
    rows.add(
        row(
            "stale-owner-fenced",
            store,
            expected("responses", "Won FENCED RECORDED", "2", "0"),
            OwnershipRows::staleOwner));
    rows.add(
        new Row(
            "COORD-4",
            "stale-owner-control",
            store,
            MatrixMutants.noTokenCheck(store),
            expected("responses", "Won RECORDED RECORDED", "2", "1"),
            OwnershipRows::staleOwner));
    rows.add(
        row(
            "frozen-swap-owner",
            store,
            expectedTarget("StaleRevisionException StaleRevisionException", 0),
            OwnershipRows::frozenSwapOwner));
    rows.add(
        new Row(
            "COORD-4",
            "frozen-swap-owner-control",
            store,
            MatrixMutants.noTableRevisionCheck(store),
            expectedTarget("load switch", 1),
            OwnershipRows::frozenSwapOwner));
    if (store == Store.POSTGRES) {
      rows.add(
          row(
              "action-race-fenced",
              store,
              expected("taken over while the action was recorded", "0", "2", "0"),
              OwnershipRows::actionRace));
      rows.add(
          new Row(
              "COORD-4",
              "action-race-control",
              store,
              MatrixMutants.noOwnerLock(),
              expected("taken over while the action was recorded", "1", "2", "0"),
              OwnershipRows::actionRace));
    }
    return rows;
  }

  private static Row row(
      String name, Store store, Map<String, String> expected, Row.Scenario body) {
    return new Row("COORD-4", name, store, null, expected, body);
  }

  static Map<String, String> expected(String label, String value, String generation, String stale) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put(label, value);
    expected.put(GENERATION, generation);
    expected.put(STALE, stale);
    return expected;
  }

  private static void read(Run run) throws Exception {
    run.observeQuery(GENERATION, "SELECT generation FROM owners WHERE resource = 'r'");
    run.observeQuery(
        STALE,
        "SELECT count(*) FROM owned_actions a WHERE a.action = 'late' AND a.generation <"
            + " (SELECT generation FROM owners o WHERE o.resource = a.subject)");
  }

  private static void takeovers(Run run) throws Exception {
    List<String> responses;
    if (run.row().store() == Store.SQLITE) {
      WorkerProcess client = run.client();
      client.call("begin r");
      client.call("see r");
      responses = Arrays.asList(client.call("race 8 takeover").split(",", -1));
    } else {
      List<WorkerProcess> clients = run.clients(8);
      clients.get(0).call("begin r");
      Run.broadcast(clients, "see r");
      responses = Run.broadcast(clients, "takeover");
    }
    run.observe(
        "won/lost",
        Collections.frequency(responses, "Won") + "/" + Collections.frequency(responses, "Lost"));
    read(run);
  }

  /** Records an action as the former owner, then as the new owner. */
  private static void staleOwner(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("begin r");
    client.call("see r");
    String responses = client.call("takeover");
    responses += " " + client.call("record late");
    client.call("see r");
    run.observe("responses", responses + " " + client.call("record own"));
    read(run);
  }

  /** Starts a takeover while the owner's action is being recorded. */
  static void actionRace(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).call("begin r");
    Run.broadcast(clients, "see r");
    try (Gate gate = new Gate(run, ACTION)) {
      clients.get(0).send("record own");
      gate.awaitBlocked();
      clients.get(1).send("takeover");
      run.await(
          "SELECT (SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype <> 'advisory') +"
              + " (SELECT count(*) FROM owners WHERE generation = 2)",
          "1");
      run.observeQuery(
          "taken over while the action was recorded",
          "SELECT count(*) FROM owners WHERE generation = 2");
    }
    clients.get(0).receive();
    clients.get(1).receive();
    read(run);
  }

  private static Map<String, String> expectedTarget(String responses, int late) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("former owner's load and cutover", responses);
    expected.put("entries of the former owner", Integer.toString(late));
    expected.put("entries of the owner", "1");
    return expected;
  }

  /**
   * Pauses a swap's owner before it loads and activates the target, and resumes it after a
   * takeover. SQLite allows only one process, so there the former owner's commands are just sent
   * late.
   */
  private static void frozenSwapOwner(Run run) throws Exception {
    boolean sqlite = run.row().store() == Store.SQLITE;
    WorkerProcess former = run.client();
    WorkerProcess next = sqlite ? former : run.client();
    former.call("copy create former");
    if (!sqlite) {
      former.signal("STOP");
      sendStaleCommands(former);
    }
    next.call("copy takeover next");
    next.call("copy load next");
    if (sqlite) {
      sendStaleCommands(former);
    } else {
      former.signal("CONT");
    }
    run.observe("former owner's load and cutover", former.receive() + " " + former.receive());
    String items =
        run.query(
            sqlite
                ? "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB 'i[0-9]*'"
                : "SELECT relname FROM pg_class WHERE relname ~ '^t_.*_items$'");
    String entries = "SELECT count(*) FROM " + items + " WHERE v = ";
    String value = sqlite ? "CAST('%s' AS BLOB)" : "'%s'::bytea";
    run.observeQuery("entries of the former owner", entries + value.formatted("former"));
    run.observeQuery("entries of the owner", entries + value.formatted("next"));
  }

  private static void sendStaleCommands(WorkerProcess owner) throws Exception {
    owner.send("copy load former");
    owner.send("copy switch former");
  }
}
