package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-3 rows: each operation starts once, and a scope has at most one active operation. */
final class IntentRows {
  private static final String ACTIVE = "active in the scope";

  private IntentRows() {}

  static List<Row> of(Store store) {
    return List.of(
        new Row(
            "COORD-3", "race", store, null, expected("created/busy", "1/7", "1"), IntentRows::race),
        new Row(
            "COORD-3",
            "race-control",
            store,
            MatrixMutants.noActiveIntentCheck(store),
            expected("created/busy", "8/0", "8"),
            IntentRows::race),
        new Row(
            "COORD-3",
            "retry-same-key",
            store,
            null,
            expected("responses", "Created Existing", "1"),
            run -> {
              WorkerProcess client = run.client();
              run.observe(
                  "responses", client.call("intent a scope") + " " + client.call("intent a scope"));
              read(run);
            }),
        new Row(
            "COORD-3",
            "after-completion",
            store,
            null,
            expected("responses", "Created Busy true Created Created", "1"),
            run -> {
              WorkerProcess client = run.client();
              run.observe(
                  "responses",
                  String.join(
                      " ",
                      client.call("intent a scope"),
                      client.call("intent b scope"),
                      client.call("end a"),
                      client.call("intent c scope"),
                      client.call("intent d other")));
              read(run);
            }));
  }

  private static Map<String, String> expected(String label, String value, String active) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put(label, value);
    expected.put(ACTIVE, active);
    return expected;
  }

  /** Races eight processes, or eight threads on SQLite, whose file belongs to one process. */
  private static void race(Run run) throws Exception {
    List<String> responses;
    if (run.row().store() == Store.SQLITE) {
      responses = Arrays.asList(run.client().call("race 8 intent key% scope").split(",", -1));
    } else {
      responses = Run.broadcast(run.clients(8), "intent key% scope");
    }
    run.observe(
        "created/busy",
        Collections.frequency(responses, "Created")
            + "/"
            + Collections.frequency(responses, "Busy"));
    read(run);
  }

  private static void read(Run run) throws Exception {
    String active = run.row().store() == Store.SQLITE ? "active = 1" : "active";
    run.observeQuery(ACTIVE, "SELECT count(*) FROM intents WHERE scope = 'scope' AND " + active);
  }
}
