package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** COORD-5 rows: a job has one owner at a time and completes once. */
final class QueueRows {
  private static final int JOBS = 400;
  private static final int ROUNDS = 6;
  private static final String RATE = "claim rate relative to plain JDBC, median of 5";

  private QueueRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(new Row("COORD-5", "workers", store, null, drained(), QueueRows::drain));
    rows.add(
        new Row(
            "COORD-5", "lease-expiry", store, null, lease("false", "FENCED"), QueueRows::lease));
    rows.add(
        new Row(
            "COORD-5",
            "lease-expiry-control",
            store,
            MatrixMutants.noCompletionFence(store),
            lease("true", "FENCED"),
            QueueRows::lease));
    rows.add(
        new Row(
            "COORD-5",
            "claims-against-bare-loop",
            store,
            null,
            Map.of(RATE, ">=0.2"),
            QueueRows::rate));
    if (store == Store.POSTGRES) {
      rows.add(
          new Row(
              "COORD-5", "late-claimer", store, null, late("none", "1"), QueueRows::lateClaimer));
      rows.add(
          new Row(
              "COORD-5",
              "naive-late-claimer-control",
              store,
              MatrixMutants.noEligibilityCheck(),
              late("job", "2"),
              QueueRows::lateClaimer));
      rows.add(
          new Row(
              "COORD-5",
              "skip-locked-against-guarded",
              store,
              null,
              Map.of(
                  "guarded / SKIP LOCKED, median of 5", ">=3", "jobs claimed more than once", "0"),
              QueueRows::skipAgainstGuarded));
      rows.add(
          new Row(
              "COORD-5", "shifted-clock", store, null, clockAhead("none"), QueueRows::clockAhead));
      rows.add(
          new Row(
              "COORD-5",
              "shifted-clock-control",
              store,
              MatrixMutants.clientClock(),
              clockAhead("job"),
              QueueRows::clockAhead));
    }
    return rows;
  }

  private static Map<String, String> drained() {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("completions", Integer.toString(JOBS));
    expected.put("jobs done", Integer.toString(JOBS));
    expected.put("jobs claimed more than once", "0");
    return expected;
  }

  /** Compares a worker's claim rate with a plain JDBC loop, in alternating rounds. */
  private static void rate(Run run) throws Exception {
    WorkerProcess client = run.client();
    for (int round = 0; round < ROUNDS; round++) {
      client.call("addmany store" + round + " " + JOBS);
      client.call("addmany bare" + round + " " + JOBS);
    }
    WorkerProcess bare =
        run.launch(
            BareClaims.class,
            // The backend owns its file exclusively, so the loop uses a copy.
            run.row().store() == Store.SQLITE
                ? List.of("sqlite", run.backup().toString())
                : WorkerProcess.postgres(run.server().address(run.database()), run.file()));
    bare.awaitReady();
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      long backendMicros = Long.parseLong(client.call("claims store" + round + " " + JOBS));
      long bareMicros = Long.parseLong(bare.call("bare" + round + " " + JOBS));
      System.out.println(
          JOBS * 1_000_000L / backendMicros
              + " claims/s, bare loop "
              + JOBS * 1_000_000L / bareMicros);
      // The first round is a warm-up.
      if (round > 0) {
        ratios.add((double) bareMicros / backendMicros);
      }
    }
    run.observe(RATE, median(ratios));
  }

  private static String median(List<Double> ratios) {
    Collections.sort(ratios);
    return String.format(Locale.ROOT, "%.2f", ratios.get(ratios.size() / 2));
  }

  static Map<String, String> late(String claimed, String times) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("claimed after it was done", claimed);
    expected.put("times claimed", times);
    expected.put("times done", times);
    return expected;
  }

  /**
   * Blocks one claim while another client claims and completes the only job. The blocked
   * statement's snapshot still shows the job as ready.
   */
  static void lateClaimer(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).call("add job");
    int done = 0;
    try (Gate gate = new Gate(run, "BEFORE UPDATE ON jobs FOR EACH STATEMENT")) {
      clients.get(1).send("tryclaim");
      gate.awaitBlocked();
      gate.passOthers();
      clients.get(0).call("claim");
      done += clients.get(0).call("complete").equals("true") ? 1 : 0;
    }
    String late = clients.get(1).receive();
    if (!late.equals("none")) {
      done += clients.get(1).call("complete").equals("true") ? 1 : 0;
    }
    run.observe("claimed after it was done", late);
    run.observe("times done", done);
    run.observeQuery("times claimed", "SELECT generation FROM jobs");
  }

  private static void drain(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(run.row().store() == Store.SQLITE ? 1 : 8);
    for (int i = 0; i < JOBS; i++) {
      clients.get(0).call("add job" + i);
    }
    int completions = 0;
    for (String response : Run.broadcast(clients, "race " + 8 / clients.size() + " drain")) {
      completions += Arrays.stream(response.split(",", -1)).mapToInt(Integer::parseInt).sum();
    }
    run.observe("completions", completions);
    run.observeQuery("jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE'");
    // Each processed claim records a distinct action.
    run.observeQuery(
        "jobs claimed more than once",
        "SELECT count(*) FROM (SELECT subject FROM owned_actions GROUP BY subject"
            + " HAVING count(*) > 1) twice");
  }

  /** Returns the milliseconds that the clients take to drain a full queue. */
  private static long drainTime(List<WorkerProcess> clients, String queue) throws Exception {
    clients.get(0).call("addmany " + queue + " " + JOBS);
    long began = System.nanoTime();
    int done = 0;
    for (String response : Run.broadcast(clients, "drainall " + queue)) {
      done += Integer.parseInt(response);
    }
    if (done != JOBS) {
      throw new AssertionError(done + " completions of " + JOBS + " jobs");
    }
    return Math.max(1, (System.nanoTime() - began) / 1_000_000);
  }

  /**
   * Compares claims that skip locked jobs with claims that wait for them. The test server does not
   * sync, so a trigger adds 8 ms to each commit to simulate a hard disk.
   */
  private static void skipAgainstGuarded(Run run) throws Exception {
    List<WorkerProcess> skipping = run.clients(8);
    List<WorkerProcess> guarded = run.clients(8, MatrixMutants.noSkipLocked());
    run.inject(
        "CREATE FUNCTION public.sync() RETURNS trigger LANGUAGE plpgsql AS"
            + " 'BEGIN PERFORM pg_sleep(0.008); RETURN NULL; END'");
    run.inject(
        "CREATE CONSTRAINT TRIGGER sync AFTER UPDATE ON jobs DEFERRABLE INITIALLY DEFERRED"
            + " FOR EACH ROW WHEN (NEW.state = 'CLAIMED') EXECUTE FUNCTION public.sync()");
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      long skip = drainTime(skipping, "skip" + round);
      long guard = drainTime(guarded, "guard" + round);
      System.out.println("SKIP LOCKED " + skip + " ms, guarded " + guard + " ms");
      // The first round is a warm-up.
      if (round > 0) {
        ratios.add((double) guard / skip);
      }
    }
    run.observe("guarded / SKIP LOCKED, median of 5", median(ratios));
    run.observeQuery(
        "jobs claimed more than once", "SELECT count(*) FROM jobs WHERE generation > 1");
  }

  private static Map<String, String> clockAhead(String claimed) {
    return Map.of(
        "claimed with a clock one hour ahead",
        claimed,
        "generation",
        claimed.equals("none") ? "1" : "2");
  }

  private static void clockAhead(Run run) throws Exception {
    WorkerProcess holder = run.client();
    WorkerProcess ahead = run.clientWithClockOffset(3_600);
    holder.call("add job");
    holder.call("claim");
    run.observe("claimed with a clock one hour ahead", ahead.call("tryclaim"));
    run.observeQuery("generation", "SELECT generation FROM jobs");
  }

  private static Map<String, String> lease(String late, String progress) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("late progress", progress);
    expected.put("late completion", late);
    expected.put("generation", "2");
    expected.put("jobs done", "1");
    return expected;
  }

  /** Lets a lease expire, reclaims the job, and then uses the expired token. */
  private static void lease(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("add job");
    client.call("claim");
    String first = client.call("token");
    client.call("claim");
    String second = client.call("token");
    client.call("use " + first);
    run.observe("late progress", client.call("progress"));
    run.observe("late completion", client.call("complete"));
    client.call("use " + second);
    client.call("complete");
    run.observeQuery("generation", "SELECT generation FROM jobs");
    run.observeQuery("jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE'");
  }
}
