package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * COORD-9 rows, which compare the fairness of eight processes sharing a SQLite file with that of
 * eight workers in one server.
 */
final class FairnessRows {
  private static final int JOBS = 400;
  private static final int WORKERS = 8;

  private FairnessRows() {}

  static List<Row> of(Store store) {
    if (store != Store.SQLITE) {
      return List.of();
    }
    Map<String, String> plain = new LinkedHashMap<>();
    plain.put("workers that finished", Integer.toString(WORKERS));
    plain.put("busy errors", ">=0");
    plain.put("fewest jobs per worker", ">=0");
    plain.put("jobs claimed once", Integer.toString(JOBS));
    Map<String, String> server = new LinkedHashMap<>();
    server.put("fewest jobs per worker", ">=12");
    server.put("jobs done", Integer.toString(JOBS));
    return List.of(
        new Row("COORD-9", "processes-jittered", store, null, plain, run -> processes(run, "0")),
        new Row(
            "COORD-9",
            "processes-busy-handler-control",
            store,
            MatrixMutants.bypassed("a fair queue"),
            Map.of("fewest jobs per worker", "<12", "jobs claimed once", Integer.toString(JOBS)),
            run -> processes(run, "5000")),
        new Row("COORD-9", "workers-of-one-server", store, null, server, FairnessRows::workers));
  }

  private static void processes(Run run, String busyTimeout) throws Exception {
    run.query("PRAGMA journal_mode = WAL");
    run.inject("CREATE TABLE job (id INTEGER PRIMARY KEY, claims INTEGER NOT NULL)");
    run.inject(
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + JOBS
            + ") INSERT INTO job SELECT i, 0 FROM n");
    List<WorkerProcess> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      workers.add(run.launch(FileWorker.class, List.of(run.file().toString(), busyTimeout)));
    }
    for (WorkerProcess worker : workers) {
      worker.awaitReady();
    }
    int finished = 0;
    int busy = 0;
    int fewest = JOBS;
    for (String response : Run.broadcast(workers, "go")) {
      String[] fields = response.split(" ", -1);
      busy += Integer.parseInt(fields[1]);
      boolean failed = fields[0].equals("failed");
      finished += failed ? 0 : 1;
      fewest = Math.min(fewest, failed ? 0 : Integer.parseInt(fields[0]));
    }
    for (WorkerProcess worker : workers) {
      // The last process to close the file locks it for a checkpoint.
      worker.awaitExit();
    }
    if (busyTimeout.equals("0")) {
      run.observe("workers that finished", finished);
      run.observe("busy errors", busy);
    }
    run.observe("fewest jobs per worker", fewest);
    run.observeQuery("jobs claimed once", "SELECT count(*) FROM job WHERE claims = 1");
  }

  private static void workers(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("addmany fair " + JOBS);
    int fewest = JOBS;
    for (String jobs : client.call("race " + WORKERS + " drainall fair").split(",", -1)) {
      fewest = Math.min(fewest, Integer.parseInt(jobs));
    }
    run.observe("fewest jobs per worker", fewest);
    run.observeQuery(
        "jobs done", "SELECT count(*) FROM jobs WHERE state = 'DONE' AND generation = 1");
  }
}
