package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-9: eight processes on one SQLite file, by plain SQL, and eight workers of one server. */
final class FileRows {
  private static final int JOBS = 400;
  private static final int WORKERS = 8;

  private FileRows() {}

  static List<Row> of(Store store) {
    if (store != Store.SQLITE) {
      return List.of();
    }
    Map<String, String> plain = new LinkedHashMap<>();
    plain.put("workers that finished", Integer.toString(WORKERS));
    plain.put("busy answers", ">=0");
    plain.put("least jobs of a worker", ">=0");
    plain.put("jobs claimed once", Integer.toString(JOBS));
    Map<String, String> server = new LinkedHashMap<>();
    server.put("least jobs of a worker", ">=12");
    server.put("jobs done", Integer.toString(JOBS));
    return List.of(
        new Row(
            "COORD-9", "processes-jittered", store, null, false, plain, run -> processes(run, "0")),
        new Row(
            "COORD-9",
            "processes-busy-handler-control",
            store,
            MatrixMutants.bypassed("a queue that is fair"),
            false,
            Map.of("least jobs of a worker", "<12", "jobs claimed once", Integer.toString(JOBS)),
            run -> processes(run, "5000")),
        new Row("COORD-9", "workers-of-one-server", store, null, true, server, FileRows::workers));
  }

  private static void processes(Run run, String wait) throws Exception {
    run.value("PRAGMA journal_mode = WAL");
    run.inject("CREATE TABLE job (id INTEGER PRIMARY KEY, claims INTEGER NOT NULL)");
    run.inject(
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + JOBS
            + ") INSERT INTO job SELECT i, 0 FROM n");
    List<WorkerProcess> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      workers.add(run.begin(FileWorker.class, List.of(run.file().toString(), wait)));
    }
    for (WorkerProcess worker : workers) {
      worker.awaitReady();
    }
    int finished = 0;
    int busy = 0;
    int least = JOBS;
    for (String answer : Run.atOnce(workers, "go")) {
      String[] said = answer.split(" ", -1);
      busy += Integer.parseInt(said[1]);
      boolean failed = said[0].equals("failed");
      finished += failed ? 0 : 1;
      least = Math.min(least, failed ? 0 : Integer.parseInt(said[0]));
    }
    for (WorkerProcess worker : workers) {
      // The last that closes the file copies its log, under a lock.
      worker.awaitEnd();
    }
    if (wait.equals("0")) {
      run.said("workers that finished", finished);
      run.said("busy answers", busy);
    }
    run.said("least jobs of a worker", least);
    run.read("jobs claimed once", "SELECT count(*) FROM job WHERE claims = 1");
  }

  private static void workers(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.ask("addmany fair " + JOBS);
    int least = JOBS;
    for (String jobs : client.ask("race " + WORKERS + " drainall fair").split(",", -1)) {
      least = Math.min(least, Integer.parseInt(jobs));
    }
    run.said("least jobs of a worker", least);
    run.read("jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE' AND generation = 1");
  }
}
