package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-2: a publication appears whole, on sources that are current, or not at all. */
final class PublicationRows {
  private static final String PUBLICATIONS = "publications";
  private static final String PARTS = "parts";
  private static final String INCOMPLETE = "incomplete";
  private static final String SUPERSEDED = "of an older source";
  private static final String FIFTH =
      "BEFORE INSERT ON publication_parts FOR EACH ROW WHEN (NEW.number = 4)";
  private static final String AT_COMMIT =
      "AFTER INSERT ON publications DEFERRABLE INITIALLY DEFERRED FOR EACH ROW";

  private PublicationRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        row("normal", store, true, Map.of("answer", "Created"), 1, 0, PublicationRows::normal));
    rows.add(
        row("stale-source", store, true, Map.of("answer", "Stale"), 0, 0, PublicationRows::stale));
    rows.add(
        new Row(
            "COORD-2",
            "stale-source-control",
            store,
            MatrixMutants.comparedSources(store),
            true,
            expected(Map.of("answer", "Created"), 1, 1),
            PublicationRows::stale));
    rows.add(
        row(
            "fail-at-5",
            store,
            true,
            Map.of("answer", "InternalException"),
            0,
            0,
            PublicationRows::failsHalfWay));
    rows.add(
        row(
            "retry",
            store,
            false,
            Map.of("answer", "Created Existing Conflict", "same id", "true"),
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
            false,
            Map.of("client", "137"),
            0,
            0,
            run -> {
              killedStanding(run, MatrixMutants.standsAtPart5());
              read(run);
            }),
        row(
            "kill-before-commit",
            store,
            true,
            Map.of("client", "137", "before the retry", "0", "answer", "Created"),
            1,
            0,
            run -> {
              killedStanding(run, MatrixMutants.standsBeforeCommit());
              run.read("before the retry", "SELECT count(*) FROM publications");
              answer(run, run.client().ask("publish p d 8"));
              read(run);
            }));
  }

  private static void killedStanding(Run run, Mutant build) throws Exception {
    WorkerProcess client = run.client(build);
    if (!"stands".equals(client.ask("publish p d 8"))) {
      throw new AssertionError("the client does not stand still");
    }
    client.kill();
    run.said("client", client.exit());
  }

  private static List<Row> interrupted(Store store) {
    return List.of(
        row("client-sigkill", store, true, Map.of("client", "137"), 0, 0, run -> killed(run)),
        row(
            "kill-before-commit",
            store,
            false,
            Map.of("client", "137", "before the retry", "0", "answer", "Created"),
            1,
            0,
            run -> {
              killed(run);
              run.read("before the retry", "SELECT count(*) FROM publications");
              answer(run, run.client().ask("publish p d 8"));
              read(run);
            }),
        row(
            "commit-unknown",
            store,
            true,
            Map.of(
                "client",
                "137",
                "before the retry",
                "1/8",
                "answer",
                "Existing",
                "same id",
                "true"),
            1,
            0,
            PublicationRows::unknown),
        row(
            "race-locked",
            store,
            true,
            Map.of("answer", "Created", "source moved on before the commit", "0"),
            1,
            1,
            PublicationRows::race),
        new Row(
            "COORD-2",
            "race-unlocked-control",
            store,
            MatrixMutants.heldSources(),
            true,
            expected(Map.of("answer", "Created", "source moved on before the commit", "1"), 1, 1),
            PublicationRows::race),
        row(
                "server-pause",
                store,
                false,
                Map.of("answer", "Created", "stall", ">=1500"),
                1,
                0,
                PublicationRows::paused)
            .onOwnServer(),
        row(
                "server-kill",
                store,
                false,
                Map.of("answer", "TransientException"),
                0,
                0,
                run -> serverKilled(run, false))
            .onOwnServer(),
        row(
                "server-kill-and-back",
                store,
                false,
                Map.of("answer", "Created"),
                1,
                0,
                run -> serverKilled(run, true))
            .onOwnServer(),
        row(
                "connection-cut",
                store,
                false,
                Map.of("answer", "TransientException"),
                0,
                0,
                run -> proxied(run, false))
            .onOwnServer(),
        row(
                "connection-silent",
                store,
                false,
                Map.of("answer", "TransientException", "client waited", "<8000"),
                0,
                0,
                run -> proxied(run, true))
            .onOwnServer());
  }

  private static Row row(
      String name,
      Store store,
      boolean quick,
      Map<String, String> said,
      int whole,
      int superseded,
      Row.Body body) {
    return new Row("COORD-2", name, store, null, quick, expected(said, whole, superseded), body);
  }

  static Map<String, String> expected(Map<String, String> said, int whole, int superseded) {
    Map<String, String> expected = new LinkedHashMap<>(said);
    expected.put(PUBLICATIONS, Integer.toString(whole));
    expected.put(PARTS, Integer.toString(8 * whole));
    expected.put(INCOMPLETE, "0");
    expected.put(SUPERSEDED, Integer.toString(superseded));
    return expected;
  }

  static void read(Run run) throws Exception {
    run.read(PUBLICATIONS, "SELECT count(*) FROM publications");
    run.read(PARTS, "SELECT count(*) FROM publication_parts");
    run.read(
        INCOMPLETE,
        "SELECT count(*) FROM publications p WHERE parts <>"
            + " (SELECT count(*) FROM publication_parts q WHERE q.publication = p.id)");
    run.read(
        SUPERSEDED,
        "SELECT count(*) FROM publication_sources s JOIN revisions r"
            + " ON r.collection = s.collection AND r.key = s.key WHERE r.revision <> s.revision");
  }

  private static void answer(Run run, String answer) {
    run.said("answer", answer.split(" ", -1)[0]);
  }

  private static void normal(Run run) throws Exception {
    WorkerProcess client = run.client();
    String revision = client.ask("counter s");
    answer(run, client.ask("publish p d 8 s " + revision));
    read(run);
  }

  private static void stale(Run run) throws Exception {
    WorkerProcess client = run.client();
    String revision = client.ask("counter s");
    client.ask("set s " + revision + " 1");
    answer(run, client.ask("publish p d 8 s " + revision));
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
    answer(run, client.ask("publish p d 8"));
    read(run);
  }

  private static void retry(Run run) throws Exception {
    WorkerProcess client = run.client();
    String[] first = client.ask("publish p d 8").split(" ", -1);
    String[] second = client.ask("publish p d 8").split(" ", -1);
    String third = client.ask("publish p other 8");
    run.said("answer", first[0] + " " + second[0] + " " + third);
    run.said("same id", String.valueOf(first[1].equals(second[1])));
    read(run);
  }

  /** Killed in its transaction, after four parts. */
  private static void killed(Run run) throws Exception {
    WorkerProcess client = run.client();
    try (Gate gate = new Gate(run, FIFTH)) {
      client.send("publish p d 8");
      gate.awaitOne();
      client.kill();
      run.said("client", client.exit());
    }
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND state <> 'idle'",
        "0");
    read(run);
  }

  /** Killed while the server is in its COMMIT. */
  private static void unknown(Run run) throws Exception {
    WorkerProcess client = run.client();
    try (Gate gate = new Gate(run, AT_COMMIT)) {
      client.send("publish p d 8");
      gate.awaitOne();
      client.kill();
      run.said("client", client.exit());
    }
    run.await("SELECT count(*) FROM publications", "1");
    run.read(
        "before the retry",
        "SELECT (SELECT count(*) FROM publications) || '/' ||"
            + " (SELECT count(*) FROM publication_parts)");
    String id = run.value("SELECT id FROM publications");
    String[] answer = run.client().ask("publish p d 8").split(" ", -1);
    run.said("answer", answer[0]);
    run.said("same id", String.valueOf(id.equals(answer[1])));
    read(run);
  }

  /** A writer of the source comes while the publication stands half way. */
  static void race(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    String revision = clients.get(0).ask("counter s");
    try (Gate gate = new Gate(run, FIFTH)) {
      clients.get(0).send("publish p d 8 s " + revision);
      gate.awaitOne();
      clients.get(1).send("set s " + revision + " 1");
      // The writer waits for the publication, or it has written.
      run.await(
          "SELECT (SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype <> 'advisory') + "
              + "(SELECT count(*) FROM revisions WHERE key = 's' AND revision <> "
              + revision
              + ")",
          "1");
      run.read(
          "source moved on before the commit",
          "SELECT count(*) FROM revisions WHERE key = 's' AND revision <> " + revision);
    }
    answer(run, clients.get(0).answer());
    clients.get(1).answer();
    read(run);
  }

  /** The server's process of the publication is stopped for a while. */
  private static void paused(Run run) throws Exception {
    WorkerProcess client = run.client();
    long began;
    try (Gate gate = new Gate(run, FIFTH)) {
      client.send("publish p d 8");
      gate.awaitOne();
      long pid = gate.pid();
      WorkerProcess.signal(pid, "STOP");
      began = System.nanoTime();
      gate.open();
      try {
        // A pause is a time; nothing ends it but the clock.
        Thread.sleep(1_500);
        if (!client.isSilent()) {
          throw new AssertionError("the client answered while its server was stopped");
        }
      } finally {
        WorkerProcess.signal(pid, "CONT");
      }
    }
    answer(run, client.answer());
    run.said("stall", (System.nanoTime() - began) / 1_000_000);
    read(run);
  }

  /**
   * kill -9 of the server's process of the publication: the whole server crashes and recovers. A
   * publication whose COMMIT was not sent is surely undone, so the client makes it again as soon as
   * it can connect.
   *
   * @param back whether it can
   */
  private static void serverKilled(Run run, boolean back) throws Exception {
    try (Proxy proxy = new Proxy(run.server().address(run.database()).port())) {
      WorkerProcess client = back ? run.begin() : run.begin(proxy);
      client.awaitReady();
      try (Gate gate = new Gate(run, FIFTH)) {
        client.send("publish p d 8");
        gate.awaitOne();
        if (!back) {
          proxy.refuse();
        }
        WorkerProcess.signal(gate.pid(), "KILL");
        answer(run, client.answer());
      }
    }
    run.awaitServer();
    read(run);
  }

  /** The connection is cut, or carries nothing any more, in the middle of the transaction. */
  private static void proxied(Run run, boolean silent) throws Exception {
    try (Proxy proxy = new Proxy(run.server().address(run.database()).port())) {
      WorkerProcess client = run.begin(proxy);
      client.awaitReady();
      try (Gate gate = new Gate(run, FIFTH)) {
        if (silent) {
          client.ask("patience 3000");
        }
        long began = System.nanoTime();
        client.send("publish p d 8");
        gate.awaitOne();
        if (silent) {
          proxy.silence();
        } else {
          proxy.cut();
        }
        answer(run, client.answer());
        if (silent) {
          run.said("client waited", (System.nanoTime() - began) / 1_000_000);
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
