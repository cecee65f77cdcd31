package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.ReadView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds and drops table collections that the catalog does not mention, which a partial restore can
 * leave behind (DROP-11). Thread-safe.
 */
public final class Orphans {
  private final Database database;

  public Orphans(Database database) {
    this.database = database;
  }

  /** Returns the orphans in name order. */
  public List<Orphan> list(Deadline deadline) {
    return database
        .calls()
        .run(
            deadline,
            call ->
                names(deadline).stream()
                    .map(name -> new Orphan(name, size(name, deadline)))
                    .toList());
  }

  /** Drops those of the named collections that are orphans, and returns their names. */
  public List<String> reclaim(List<String> names, Deadline deadline) {
    return database
        .calls()
        .run(
            deadline,
            call -> {
              List<String> orphans = names(deadline).stream().filter(names::contains).toList();
              for (String orphan : orphans) {
                if (call.beginCommit()) {
                  database.drop(orphan, deadline);
                }
              }
              return orphans;
            });
  }

  /**
   * A collection is created atomically with its record or after its reservation, so a later read of
   * the catalog sees one of them for every listed collection.
   */
  private Set<String> names(Deadline deadline) {
    Set<String> names = new TreeSet<>(database.collections(deadline));
    names.removeIf(TableRecord.COLLECTION_NAME.asMatchPredicate().negate());
    ReadView later = ReadView.at(database, database.readBarrier(deadline), deadline);
    Catalog.list(later).forEach(record -> names.remove(record.collection()));
    Reservations.list(later).forEach(reservation -> names.remove(reservation.collection()));
    // Omit tables whose deletion completed between the two reads.
    names.retainAll(Set.copyOf(database.collections(deadline)));
    return names;
  }

  private long size(String collection, Deadline deadline) {
    return database
        .run(document("collStats", collection), deadline)
        .getNumber("totalSize")
        .longValue();
  }
}
