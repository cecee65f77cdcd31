package io.stillpoint.tck.matrix;

import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-2 rows: a publication is atomic and commits only if its sources are current. */
final class PublicationRows {
  private static final String PUBLICATIONS = "publications";
  private static final String PARTS = "parts";
  private static final String INCOMPLETE = "incomplete";
  private static final String SUPERSEDED = "with a stale source";
  private static final String FIFTH =
      "BEFORE INSERT ON publication_parts FOR EACH ROW WHEN (NEW.number = 4)";
  private static final String AT_COMMIT =
      "AFTER INSERT ON publications DEFERRABLE INITIALLY DEFERRED FOR EACH ROW";

  private PublicationRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(row("normal", store, Map.of("response", "Created"), 1, 0, PublicationRows::normal));
    rows.add(row("stale-source", store, Map.of("response", "Stale"), 0, 0, PublicationRows::stale));
    rows.add(
        new Row(
            "COORD-2",
            "stale-source-control",
            store,
            MatrixMutants.noSourceCheck(store),
            expected(Map.of("response", "Created"), 1, 1),
            PublicationRows::stale));
    rows.add(
        row(
            "fail-at-5",
            store,
            Map.of("response", "InternalException"),
            0,
            0,
            PublicationRows::failsHalfWay));
    rows.add(
        row(
            "retry",
            store,
            Map.of("response", "Created Existing Conflict", "same id", "true"),
            1,
            0,
            PublicationRows::retry));
    rows.addAll(store == Store.POSTGRES ? interrupted(store) : killedOnSqlite(store));
    return rows;
  }

  private static List<Row> killedOnSqlite(Store store) {
    return List.of(
        row(
            "client-sigkill",
            store,
            Map.of("client", "137"),
            0,
            0,
            run -> {
              killWhilePaused(run, MatrixMutants.pauseBeforePart5());
              read(run);
            }),
        row(
            "kill-before-commit",
            store,
            Map.of("client", "137", "before the retry", "0", "response", "Created"),
            1,
            0,
            run -> {
              killWhilePaused(run, MatrixMutants.pauseBeforeCommit());
              run.observeQuery("before the retry", "SELECT count(*) FROM publications");
              observeResponse(run, run.client().call("publish p d 8"));
              read(run);
            }));
  }

  private static void killWhilePaused(Run run, Mutant mutant) throws Exception {
    WorkerProcess client = run.client(mutant);
    if (!"paused".equals(client.call("publish p d 8"))) {
      throw new AssertionError("the client did not pause");
    }
    client.kill();
    run.observe("client", client.exitStatus());
  }

  private static List<Row> interrupted(Store store) {
    return List.of(
        row("client-sigkill", store, Map.of("client", "137"), 0, 0, run -> killed(run)),
        row(
            "kill-before-commit",
            store,
            Map.of("client", "137", "before the retry", "0", "response", "Created"),
            1,
            0,
            run -> {
              killed(run);
              run.observeQuery("before the retry", "SELECT count(*) FROM publications");
              observeResponse(run, run.client().call("publish p d 8"));
              read(run);
            }),
        row(
            "commit-unknown",
            store,
            Map.of(
                "client",
                "137",
                "before the retry",
                "1/8",
                "response",
                "Existing",
                "same id",
                "true"),
            1,
            0,
            PublicationRows::killedInCommit),
        row(
            "race-locked",
            store,
            Map.of("response", "Created", "source changed before the commit", "0"),
            1,
            1,
            PublicationRows::race),
        new Row(
            "COORD-2",
            "race-unlocked-control",
            store,
            MatrixMutants.noSourceLock(),
            expected(Map.of("response", "Created", "source changed before the commit", "1"), 1, 1),
            PublicationRows::race),
        row(
                "server-pause",
                store,
                Map.of("response", "Created", "stall", ">=1500"),
                1,
                0,
                PublicationRows::paused)
            .onOwnServer(),
        row(
                "server-kill",
                store,
                Map.of("response", "TransientException"),
                0,
                0,
                run -> serverKilled(run, false))
            .onOwnServer(),
        row(
                "server-kill-and-back",
                store,
                Map.of("response", "Created"),
                1,
                0,
                run -> serverKilled(run, true))
            .onOwnServer(),
        row(
                "connection-cut",
                store,
                Map.of("response", "TransientException"),
                0,
                0,
                run -> proxied(run, false))
            .onOwnServer(),
        row(
                "connection-silent",
                store,
                Map.of("response", "TransientException", "client waited", "<8000"),
                0,
                0,
                run -> proxied(run, true))
            .onOwnServer());
  }

  private static Row row(
      String name,
      Store store,
      Map<String, String> observations,
      int complete,
      int superseded,
      Row.Scenario body) {
    return new Row(
        "COORD-2", name, store, null, expected(observations, complete, superseded), body);
  }

  static Map<String, String> expected(
      Map<String, String> observations, int complete, int superseded) {
    Map<String, String> expected = new LinkedHashMap<>(observations);
    expected.put(PUBLICATIONS, Integer.toString(complete));
    expected.put(PARTS, Integer.toString(8 * complete));
    expected.put(INCOMPLETE, "0");
    expected.put(SUPERSEDED, Integer.toString(superseded));
    return expected;
  }

  static void read(Run run) throws Exception {
    run.observeQuery(PUBLICATIONS, "SELECT count(*) FROM publications");
    run.observeQuery(PARTS, "SELECT count(*) FROM publication_parts");
    run.observeQuery(
        INCOMPLETE,
        "SELECT count(*) FROM publications p WHERE parts <>"
            + " (SELECT count(*) FROM publication_parts q WHERE q.publication = p.id)");
    run.observeQuery(
        SUPERSEDED,
        "SELECT count(*) FROM publication_sources s JOIN revisions r"
            + " ON r.collection = s.collection AND r.key = s.key WHERE r.revision <> s.revision");
  }

  private static void observeResponse(Run run, String response) {
    run.observe("response", response.split(" ", -1)[0]);
  }

  private static void normal(Run run) throws Exception {
    WorkerProcess client = run.client();
    String revision = client.call("counter s");
    observeResponse(run, client.call("publish p d 8 s " + revision));
    read(run);
  }

  private static void stale(Run run) throws Exception {
    WorkerProcess client = run.client();
    String revision = client.call("counter s");
    client.call("set s " + revision + " 1");
    observeResponse(run, client.call("publish p d 8 s " + revision));
    read(run);
  }

  private static void failsHalfWay(Run run) throws Exception {
    WorkerProcess client = run.client();
    if (run.row().store() == Store.SQLITE) {
      run.inject(
          "CREATE TRIGGER fail BEFORE INSERT ON publication_parts WHEN NEW.number = 4"
              + " BEGIN SELECT RAISE(ABORT, 'injected'); END");
    } else {
      run.inject(
          "CREATE FUNCTION public.fail() RETURNS trigger LANGUAGE plpgsql AS"
              + " 'BEGIN RAISE EXCEPTION ''injected''; END'");
      run.inject("CREATE TRIGGER fail " + FIFTH + " EXECUTE FUNCTION public.fail()");
    }
    observeResponse(run, client.call("publish p d 8"));
    read(run);
  }

  private static void retry(Run run) throws Exception {
    WorkerProcess client = run.client();
    String[] first = client.call("publish p d 8").split(" ", -1);
    String[] second = client.call("publish p d 8").split(" ", -1);
    String third = client.call("publish p other 8");
    run.observe("response", first[0] + " " + second[0] + " " + third);
    run.observe("same id", String.valueOf(first[1].equals(second[1])));
    read(run);
  }

  /** Kills the client after it has inserted four parts. */
  private static void killed(Run run) throws Exception {
    WorkerProcess client = run.client();
    try (Gate gate = new Gate(run, FIFTH)) {
      client.send("publish p d 8");
      gate.awaitBlocked();
      client.kill();
      run.observe("client", client.exitStatus());
    }
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND state <> 'idle'",
        "0");
    read(run);
  }

  /** Kills the client while PostgreSQL is executing its COMMIT. */
  private static void killedInCommit(Run run) throws Exception {
    WorkerProcess client = run.client();
    try (Gate gate = new Gate(run, AT_COMMIT)) {
      client.send("publish p d 8");
      gate.awaitBlocked();
      client.kill();
      run.observe("client", client.exitStatus());
    }
    run.await("SELECT count(*) FROM publications", "1");
    run.observeQuery(
        "before the retry",
        "SELECT (SELECT count(*) FROM publications) || '/' ||"
            + " (SELECT count(*) FROM publication_parts)");
    String id = run.query("SELECT id FROM publications");
    String[] response = run.client().call("publish p d 8").split(" ", -1);
    run.observe("response", response[0]);
    run.observe("same id", String.valueOf(id.equals(response[1])));
    read(run);
  }

  /** Updates a source while the publication is blocked halfway. */
  static void race(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    String revision = clients.get(0).call("counter s");
    try (Gate gate = new Gate(run, FIFTH)) {
      clients.get(0).send("publish p d 8 s " + revision);
      gate.awaitBlocked();
      clients.get(1).send("set s " + revision + " 1");
      // Wait until the writer has either blocked or committed.
      run.await(
          "SELECT (SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype <> 'advisory') + "
              + "(SELECT count(*) FROM revisions WHERE key = 's' AND revision <> "
              + revision
              + ")",
          "1");
      run.observeQuery(
          "source changed before the commit",
          "SELECT count(*) FROM revisions WHERE key = 's' AND revision <> " + revision);
    }
    observeResponse(run, clients.get(0).receive());
    clients.get(1).receive();
    read(run);
  }

  /** Pauses the PostgreSQL process that runs the publication. */
  private static void paused(Run run) throws Exception {
    WorkerProcess client = run.client();
    long began;
    try (Gate gate = new Gate(run, FIFTH)) {
      client.send("publish p d 8");
      gate.awaitBlocked();
      long pid = gate.pid();
      WorkerProcess.signal(pid, "STOP");
      began = System.nanoTime();
      gate.open();
      try {
        // The elapsed time is the fault being injected, not a means of synchronization.
        Thread.sleep(1_500);
        if (!client.isSilent()) {
          throw new AssertionError("the client responded while PostgreSQL was paused");
        }
      } finally {
        WorkerProcess.signal(pid, "CONT");
      }
    }
    observeResponse(run, client.receive());
    run.observe("stall", (System.nanoTime() - began) / 1_000_000);
    read(run);
  }

  /**
   * Kills the PostgreSQL process that runs the publication, which triggers crash recovery. COMMIT
   * was never sent, so the client can safely retry if it is able to reconnect.
   */
  private static void serverKilled(Run run, boolean canReconnect) throws Exception {
    try (TcpProxy proxy = new TcpProxy(run.server().address(run.database()).port())) {
      WorkerProcess client = canReconnect ? run.launch() : run.launch(proxy);
      client.awaitReady();
      try (Gate gate = new Gate(run, FIFTH)) {
        client.send("publish p d 8");
        gate.awaitBlocked();
        if (!canReconnect) {
          proxy.refuse();
        }
        WorkerProcess.signal(gate.pid(), "KILL");
        observeResponse(run, client.receive());
      }
    }
    run.awaitServer();
    read(run);
  }

  /** Resets or stalls the connection in the middle of the transaction. */
  private static void proxied(Run run, boolean silent) throws Exception {
    try (TcpProxy proxy = new TcpProxy(run.server().address(run.database()).port())) {
      WorkerProcess client = run.launch(proxy);
      client.awaitReady();
      try (Gate gate = new Gate(run, FIFTH)) {
        if (silent) {
          client.call("timeout 3000");
        }
        long began = System.nanoTime();
        client.send("publish p d 8");
        gate.awaitBlocked();
        if (silent) {
          proxy.silence();
        } else {
          proxy.cut();
        }
        observeResponse(run, client.receive());
        if (silent) {
          run.observe("client waited", (System.nanoTime() - began) / 1_000_000);
        }
        proxy.cut();
      }
    }
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND state <> 'idle'",
        "0");
    read(run);
  }
}
