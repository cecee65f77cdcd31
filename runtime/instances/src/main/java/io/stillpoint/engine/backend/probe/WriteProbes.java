package io.stillpoint.engine.backend.probe;

import static io.stillpoint.api.storage.Expectation.absent;
import static io.stillpoint.api.storage.Expectation.any;
import static io.stillpoint.engine.backend.probe.Scratch.check;
import static io.stillpoint.engine.backend.probe.Scratch.delete;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tests each kind of write in the scratch table. Single changes are tested apart from batches,
 * because backends tend to have a fast path for them. {@link Scratch} knows the right outcomes.
 */
record WriteProbes(StorageEngine storage, TableRevision table, Deadline deadline) {
  /** Holds for no entry. */
  private static final Expectation OUTDATED = Expectation.writtenBy(new WriteId(1, 1));

  List<Probe> all() {
    return List.of(
        probe("conditional puts", WriteProbes::conditionalPuts),
        probe("conditional deletes and checks", WriteProbes::conditionalDeletes),
        probe("atomic batches", WriteProbes::atomicBatches),
        probe("deletes", WriteProbes::deletes),
        probe("large batches", WriteProbes::largeBatches),
        probe("the largest values", WriteProbes::largestValues),
        probe("overwrites and locks", WriteProbes::overwrites),
        probe("loads and the revision fence", this::loads));
  }

  private Probe probe(String name, Consumer<Scratch> test) {
    return new Probe(
        name,
        () -> {
          try (Scratch scratch = new Scratch(storage, table, deadline)) {
            test.accept(scratch);
            scratch.verifyPoints();
          }
        });
  }

  private static void conditionalPuts(Scratch scratch) {
    ReadKey key = scratch.item("a");
    scratch.commit(scratch.put(key, OUTDATED));
    scratch.commit(scratch.put(key, absent()));
    Expectation firstVersion = scratch.unchanged(key);
    scratch.commit(scratch.put(key, firstVersion));
    scratch.commit(scratch.put(key, firstVersion));
    scratch.commit(scratch.put(key, absent()));
  }

  private static void conditionalDeletes(Scratch scratch) {
    ReadKey kept = scratch.item("a");
    ReadKey deleted = scratch.item("b");
    scratch.commit(scratch.put(kept), scratch.put(deleted));
    scratch.commit(delete(kept, OUTDATED));
    scratch.commit(check(kept, absent()), scratch.put(scratch.item("c")));
    scratch.commit(check(kept, scratch.unchanged(kept)), check(scratch.item("c"), absent()));
    scratch.commit(delete(deleted, scratch.unchanged(deleted)).wantingOld());
  }

  private static void atomicBatches(Scratch scratch) {
    ReadKey first = scratch.item("a");
    ReadKey second = scratch.item("b");
    ReadKey last = scratch.itemOfNextPartition();
    ReadKey indexed = scratch.key(ProbeData.INDEX, first.key().sort());
    scratch.commit(scratch.put(first, absent()), scratch.put(second), scratch.put(last, absent()));
    scratch.commit(
        scratch.put(first),
        scratch.put(indexed),
        delete(second, any()),
        scratch.put(last, absent()));
    scratch.commit(scratch.put(first, OUTDATED), check(second, OUTDATED), scratch.put(last));
  }

  /**
   * Each deleted key has neighbors that a deletion by prefix, partition or key alone would take.
   */
  private static void deletes(Scratch scratch) {
    ReadKey single = scratch.item("a");
    ReadKey owner = scratch.item("b");
    ReadKey indexed = scratch.key(ProbeData.INDEX, owner.key().sort());
    ReadKey token = scratch.key(Spaces.TOKENS, single.key().sort());
    scratch.commit(
        Stream.of(
                scratch.item(""),
                single,
                scratch.item("a\0"),
                owner,
                scratch.item("bb"),
                indexed,
                token)
            .map(scratch::put)
            .toList());
    scratch.commit(delete(single, any()));
    scratch.commit(delete(owner, any()), delete(indexed, any()), delete(scratch.item("c"), any()));
    scratch.verifyRange(Spaces.ITEMS);
    scratch.verifyRange(ProbeData.INDEX);
  }

  private static void largeBatches(Scratch scratch) {
    List<Change> puts = new ArrayList<>();
    for (int space : List.of(Spaces.ITEMS, ProbeData.INDEX)) {
      ProbeData.SORT_KEYS.forEach(sort -> puts.add(scratch.put(scratch.key(space, sort))));
    }
    ReadKey large = scratch.item("large");
    puts.add(scratch.put(large, any(), ProbeData.LARGE_VALUE_BYTES));
    scratch.commit(puts);
    puts.add(check(scratch.itemOfNextPartition(), OUTDATED));
    scratch.commit(puts);
    scratch.verifyRange(Spaces.ITEMS);
  }

  private static void largestValues(Scratch scratch) {
    ReadKey key = scratch.item("a");
    int length = scratch.maxValueLength(key);
    scratch.commit(scratch.put(key, any(), length));
    scratch.verify(key);
    scratch.verifyRange(Spaces.ITEMS);
    // About the size of the largest item without escapes.
    scratch.commit(scratch.put(key, any(), length / 10).wantingOld());
    scratch.load(scratch.item("b"), length);
  }

  private static void overwrites(Scratch scratch) {
    ReadKey key = scratch.item("a");
    scratch.commit(
        scratch.put(key),
        scratch.put(scratch.key(Spaces.DIRTY, key.key().sort())),
        scratch.put(scratch.key(Spaces.PENDING, key.key().sort())));
    scratch.commit(scratch.put(key));
    scratch.commit(scratch.put(key).wantingOld());
    scratch.commitLocked(scratch.put(key, scratch.unchanged(key)));
  }

  private void loads(Scratch scratch) {
    scratch.load(scratch.item("a"), 0);
    scratch.loadWithIndexEntry(scratch.item("b"));
    scratch.requireFenced(table.revision() - 1);
  }
}
