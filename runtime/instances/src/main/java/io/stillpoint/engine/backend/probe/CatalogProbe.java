package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Creates, lists, fills, alters, measures and deletes a table of its own. */
record CatalogProbe(StorageEngine storage, SnapshotProbes snapshots, Instant now, Deadline deadline)
    implements Runnable {
  /** The age at which a temporary table is taken for the leftover of an interrupted check. */
  private static final Duration ABANDONED = Duration.ofHours(1);

  @Override
  public void run() {
    NewTable request =
        ProbeTables.creation(
            ProbeTables.TEMPORARY + UUID.randomUUID(), Set.of(ProbeData.INDEX), now);
    StoredTable created = storage.create(request, deadline);
    List<StoredTable> listed;
    try {
      require(
          created.equals(StoredTable.created(request)), "a new table differed from the request");
      listed = storage.tables(deadline);
      require(listed.contains(created), "a new table was not listed");
      useAndAlter(created);
    } finally {
      delete(created);
    }
    require(
        storage
            .describe(created.id(), deadline)
            .filter(left -> left.state() == TableState.LIVE)
            .isEmpty(),
        "a deleted table was still there");
    listed.stream().filter(this::isAbandoned).forEach(this::delete);
  }

  private void useAndAlter(StoredTable table) {
    Scratch scratch = new Scratch(storage, table.at(), deadline);
    BulkProbe.writeMany(scratch, storage.limits());
    snapshots.requireIsolation(table.name(), scratch);
    StoredTable altered =
        storage.alter(table.id(), table.revision(), ProbeTables.SEALED, table.spaces(), deadline);
    require(
        altered.document().equals(ProbeTables.SEALED)
            && storage.describe(table.id(), deadline).equals(Optional.of(altered)),
        "a table's new definition was not stored");
    scratch.requireFenced(table.revision());
    TableReader.requireSame(
        scratch.entries(Spaces.ITEMS),
        new TableReader(storage, altered.at(), deadline)
            .range(Spaces.ITEMS, new KeyRange.OfSpace(null, null)));
    BulkProbe.writeLongestKeys(
        new Scratch(storage, altered.at(), BulkProbe.LONGEST_PARTITION, deadline));
    // A size may be an estimate, and a flush may decline, so these two only must not fail.
    storage.measure(altered.at(), Spaces.ITEMS, deadline);
    storage.flush(deadline);
  }

  private boolean isAbandoned(StoredTable table) {
    return ProbeTables.includes(table)
        && table.name().startsWith(ProbeTables.TEMPORARY)
        && ProbeTables.changedAt(table).isBefore(now.minus(ABANDONED));
  }

  private void delete(StoredTable table) {
    try {
      storage.delete(table.id(), deadline);
    } catch (TableNotFoundException e) {
      // Another server has removed the same leftover.
    }
  }
}
