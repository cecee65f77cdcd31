package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.process.WorkerProcess;
import java.util.List;
import java.util.Map;

/**
 * Rows that repeat PostgreSQL controls under SERIALIZABLE isolation. The serial order need not
 * match commit order, so a publication or action can still commit after its source or owner was
 * replaced.
 */
final class SerializableRows {
  private SerializableRows() {}

  static List<Row> of(Store store) {
    if (store != Store.POSTGRES) {
      return List.of();
    }
    return List.of(
        row(
            "COORD-1",
            "cas-serializable",
            null,
            Map.of("lost updates", "0", "duplicate revisions", "0", "accepted writes", ">0"),
            SerializableRows::count),
        row(
            "COORD-2",
            "race-unlocked-serializable",
            MatrixMutants.noSourceLock(),
            PublicationRows.expected(
                Map.of("response", "Created", "source changed before the commit", "1"), 1, 1),
            PublicationRows::race),
        row(
            "COORD-4",
            "action-race-serializable",
            MatrixMutants.noOwnerLock(),
            OwnershipRows.expected("taken over while the action was recorded", "1", "2", "0"),
            OwnershipRows::actionRace),
        // The claim fails with a serialization error and is retried, so this mutant is harmless
        // here.
        row(
            "COORD-5",
            "naive-late-claimer-serializable",
            MatrixMutants.noEligibilityCheck(),
            QueueRows.late("none", "1"),
            QueueRows::lateClaimer));
  }

  private static Row row(
      String requirement,
      String name,
      Mutant removed,
      Map<String, String> expected,
      Row.Scenario body) {
    return new Row(
        requirement,
        name,
        Store.POSTGRES,
        MatrixMutants.defaultIsolation(removed),
        expected,
        run -> {
          run.inject(
              "ALTER DATABASE "
                  + run.database()
                  + " SET default_transaction_isolation = 'serializable'");
          body.run(run);
        });
  }

  private static void count(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter k");
    client.call("race 4 count k 20");
    run.observeQuery("lost updates", RevisionRows.lostUpdatesSql(Store.POSTGRES));
    run.observeQuery("duplicate revisions", RevisionRows.DUPLICATES);
    run.observeQuery("accepted writes", RevisionRows.ACCEPTED);
  }
}
