package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** COORD-5: a job is claimed by one worker at a time, and completed once. */
final class QueueRows {
  private static final int JOBS = 400;
  private static final int ROUNDS = 6;
  private static final String RATE = "claims a second / a bare loop's, median of 5";

  private QueueRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row(
            "COORD-5", "workers", store, null, store == Store.SQLITE, drained(), QueueRows::drain));
    rows.add(
        new Row(
            "COORD-5",
            "lease-expiry",
            store,
            null,
            true,
            lease("false", "FENCED"),
            QueueRows::lease));
    rows.add(
        new Row(
            "COORD-5",
            "lease-expiry-control",
            store,
            MatrixMutants.completionsFence(store),
            true,
            lease("true", "FENCED"),
            QueueRows::lease));
    rows.add(
        new Row(
            "COORD-5",
            "claims-against-bare-loop",
            store,
            null,
            false,
            Map.of(RATE, ">=0.2"),
            QueueRows::rate));
    if (store == Store.POSTGRES) {
      rows.add(
          new Row(
              "COORD-5",
              "late-claimer",
              store,
              null,
              false,
              late("none", "1"),
              QueueRows::lateClaimer));
      rows.add(
          new Row(
              "COORD-5",
              "naive-late-claimer-control",
              store,
              MatrixMutants.eligibility(),
              true,
              late("job", "2"),
              QueueRows::lateClaimer));
      rows.add(
          new Row(
              "COORD-5",
              "skip-locked-against-guarded",
              store,
              null,
              false,
              Map.of(
                  "guarded / SKIP LOCKED, median of 5", ">=3", "jobs claimed more than once", "0"),
              QueueRows::skipAgainstGuarded));
      rows.add(
          new Row("COORD-5", "shifted-clock", store, null, false, early("none"), QueueRows::early));
      rows.add(
          new Row(
              "COORD-5",
              "shifted-clock-control",
              store,
              MatrixMutants.databasesClock(),
              false,
              early("job"),
              QueueRows::early));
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

  /** One worker's claims against the same statement in a loop, in turns, both warm. */
  private static void rate(Run run) throws Exception {
    WorkerProcess client = run.client();
    for (int round = 0; round < ROUNDS; round++) {
      client.ask("addmany store" + round + " " + JOBS);
      client.ask("addmany bare" + round + " " + JOBS);
    }
    WorkerProcess bare =
        run.begin(
            BareClaims.class,
            // A file has one owner: the loop has a copy.
            run.row().store() == Store.SQLITE
                ? List.of("sqlite", run.backup().toString())
                : WorkerProcess.postgres(run.server().address(run.database()), run.file()));
    bare.awaitReady();
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      long ours = Long.parseLong(client.ask("claims store" + round + " " + JOBS));
      long theirs = Long.parseLong(bare.ask("bare" + round + " " + JOBS));
      System.out.println(
          JOBS * 1_000_000L / ours + " claims/s, bare loop " + JOBS * 1_000_000L / theirs);
      // The first warms both up.
      if (round > 0) {
        ratios.add((double) theirs / ours);
      }
    }
    run.said(RATE, median(ratios));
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
   * A claim begins, and before it chooses a job another client claims the only one and completes
   * it: what the first sees is still the job as it was.
   */
  static void lateClaimer(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).ask("add job");
    int done = 0;
    try (Gate gate = new Gate(run, "BEFORE UPDATE ON jobs FOR EACH STATEMENT")) {
      clients.get(1).send("tryclaim");
      gate.awaitOne();
      gate.passOthers();
      clients.get(0).ask("claim");
      done += clients.get(0).ask("complete").equals("true") ? 1 : 0;
    }
    String late = clients.get(1).answer();
    if (!late.equals("none")) {
      done += clients.get(1).ask("complete").equals("true") ? 1 : 0;
    }
    run.said("claimed after it was done", late);
    run.said("times done", done);
    run.read("times claimed", "SELECT generation FROM jobs");
  }

  private static void drain(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(run.row().store() == Store.SQLITE ? 1 : 8);
    for (int i = 0; i < JOBS; i++) {
      clients.get(0).ask("add job" + i);
    }
    int completions = 0;
    for (String answer : Run.atOnce(clients, "race " + 8 / clients.size() + " drain")) {
      completions += Arrays.stream(answer.split(",", -1)).mapToInt(Integer::parseInt).sum();
    }
    run.said("completions", completions);
    run.read("jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE'");
    // Each claim that is worked on leaves an action of its own.
    run.read(
        "jobs claimed more than once",
        "SELECT count(*) FROM (SELECT subject FROM owned_actions GROUP BY subject"
            + " HAVING count(*) > 1) twice");
  }

  /** How long eight warm processes take from the barrier, in milliseconds. */
  private static long drainTime(List<WorkerProcess> clients, String queue) throws Exception {
    clients.get(0).ask("addmany " + queue + " " + JOBS);
    long began = System.nanoTime();
    int done = 0;
    for (String answer : Run.atOnce(clients, "drainall " + queue)) {
      done += Integer.parseInt(answer);
    }
    if (done != JOBS) {
      throw new AssertionError(done + " completions of " + JOBS + " jobs");
    }
    return Math.max(1, (System.nanoTime() - began) / 1_000_000);
  }

  /**
   * Processes that skip locked jobs against processes that wait for them, in turns. What is waited
   * for is another's commit; the tests' server syncs none, so a claim takes 8 ms, as on a hard
   * disk, by a trigger.
   */
  private static void skipAgainstGuarded(Run run) throws Exception {
    List<WorkerProcess> skipping = run.clients(8);
    List<WorkerProcess> guarded = run.clients(8, MatrixMutants.skipLocked());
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
      // The first warms both up.
      if (round > 0) {
        ratios.add((double) guard / skip);
      }
    }
    run.said("guarded / SKIP LOCKED, median of 5", median(ratios));
    run.read("jobs claimed more than once", "SELECT count(*) FROM jobs WHERE generation > 1");
  }

  private static Map<String, String> early(String claimed) {
    return Map.of(
        "claimed by one whose clock is an hour ahead",
        claimed,
        "generation",
        claimed.equals("none") ? "1" : "2");
  }

  private static void early(Run run) throws Exception {
    WorkerProcess holder = run.client();
    WorkerProcess ahead = run.shifted(3_600);
    holder.ask("add job");
    holder.ask("claim");
    run.said("claimed by one whose clock is an hour ahead", ahead.ask("tryclaim"));
    run.read("generation", "SELECT generation FROM jobs");
  }

  private static Map<String, String> lease(String late, String progress) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put("late progress", progress);
    expected.put("late completion", late);
    expected.put("generation", "2");
    expected.put("jobs done", "1");
    return expected;
  }

  /** A worker's lease ends, another claims, and the first comes late. */
  private static void lease(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("add job");
    client.ask("claim");
    String first = client.ask("token");
    client.ask("claim");
    String second = client.ask("token");
    client.ask("use " + first);
    run.said("late progress", client.ask("progress"));
    run.said("late completion", client.ask("complete"));
    client.ask("use " + second);
    client.ask("complete");
    run.read("generation", "SELECT generation FROM jobs");
    run.read("jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE'");
  }
}
