package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** COORD-3: an operation is begun once, and a scope has one active operation. */
final class IntentRows {
  private static final String ACTIVE = "active in the scope";

  private IntentRows() {}

  static List<Row> of(Store store) {
    return List.of(
        new Row(
            "COORD-3",
            "race",
            store,
            null,
            true,
            expected("created/busy", "1/7", "1"),
            IntentRows::race),
        new Row(
            "COORD-3",
            "race-control",
            store,
            MatrixMutants.oneActive(store),
            true,
            expected("created/busy", "8/0", "8"),
            IntentRows::race),
        new Row(
            "COORD-3",
            "retry-same-key",
            store,
            null,
            false,
            expected("answers", "Created Existing", "1"),
            run -> {
              WorkerProcess client = run.client();
              run.said(
                  "answers", client.ask("intent a scope") + " " + client.ask("intent a scope"));
              read(run);
            }),
        new Row(
            "COORD-3",
            "after-completion",
            store,
            null,
            false,
            expected("answers", "Created Busy true Created Created", "1"),
            run -> {
              WorkerProcess client = run.client();
              run.said(
                  "answers",
                  String.join(
                      " ",
                      client.ask("intent a scope"),
                      client.ask("intent b scope"),
                      client.ask("end a"),
                      client.ask("intent c scope"),
                      client.ask("intent d other")));
              read(run);
            }));
  }

  private static Map<String, String> expected(String said, String value, String active) {
    Map<String, String> expected = new LinkedHashMap<>();
    expected.put(said, value);
    expected.put(ACTIVE, active);
    return expected;
  }

  /** By eight processes; on SQLite by eight threads of the one that may have the file. */
  private static void race(Run run) throws Exception {
    List<String> answers;
    if (run.row().store() == Store.SQLITE) {
      answers = Arrays.asList(run.client().ask("race 8 intent key% scope").split(",", -1));
    } else {
      answers = Run.atOnce(run.clients(8), "intent key% scope");
    }
    run.said(
        "created/busy",
        Collections.frequency(answers, "Created") + "/" + Collections.frequency(answers, "Busy"));
    read(run);
  }

  private static void read(Run run) throws Exception {
    String active = run.row().store() == Store.SQLITE ? "active = 1" : "active";
    run.read(ACTIVE, "SELECT count(*) FROM intents WHERE scope = 'scope' AND " + active);
  }
}
