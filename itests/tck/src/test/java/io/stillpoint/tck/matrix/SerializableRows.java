package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.process.WorkerProcess;
import java.util.List;
import java.util.Map;

/**
 * PostgreSQL with SERIALIZABLE as the database's own default isolation: what of the controls it
 * makes safe, and what not. It orders transactions, but not by the time of their commits: so a
 * publication or an action may still rest on what was replaced before it was committed.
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
            Map.of("lost updates", "0", "revisions twice", "0", "accepted writes", ">0"),
            SerializableRows::count),
        row(
            "COORD-2",
            "race-unlocked-serializable",
            MatrixMutants.heldSources(),
            PublicationRows.expected(
                Map.of("answer", "Created", "source moved on before the commit", "1"), 1, 1),
            PublicationRows::race),
        row(
            "COORD-4",
            "action-race-serializable",
            MatrixMutants.heldOwner(),
            OwnershipRows.expected("taken over while the action was recorded", "1", "2", "0"),
            OwnershipRows::actionRace),
        // Refused as a concurrent update, and then chosen anew: the naive claim does no harm here.
        row(
            "COORD-5",
            "naive-late-claimer-serializable",
            MatrixMutants.eligibility(),
            QueueRows.late("none", "1"),
            QueueRows::lateClaimer));
  }

  private static Row row(
      String semantic, String name, Mutant removed, Map<String, String> expected, Row.Body body) {
    return new Row(
        semantic,
        name,
        Store.POSTGRES,
        MatrixMutants.isolation(removed),
        false,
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
    client.ask("counter k");
    client.ask("race 4 count k 20");
    run.read("lost updates", RevisionRows.lost(Store.POSTGRES));
    run.read("revisions twice", RevisionRows.DUPLICATES);
    run.read("accepted writes", RevisionRows.ACCEPTED);
  }
}
