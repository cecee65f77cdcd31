package io.stillpoint.tck.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.CheckedSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that a snapshot stays isolated as it grows old, while the table changes and the database
 * compacts. An old snapshot may expire, but must never return a wrong entry or end early.
 */
@Tag("CONF-1")
@Tag(Contracts.FULL)
public abstract class AgeContract extends SnapshotContractTest {
  /** Several times the usual size of a page, so that an old snapshot must still fetch. */
  private static final int ITEMS = 3_000;

  private static final int STEPS = 6;
  private static final int INDEX = Spaces.FIRST_INDEX;

  /** How a snapshot is read during the wait. With few permits, only the first are tried. */
  private enum Reader {
    /** Reads one entry, and the rest after the wait. */
    IDLE,
    /** Opens its first cursor after the wait. */
    LATE,
    /** Reads some items in each step. */
    STEADY
  }

  @SuppressWarnings("this-escape") // Only tests call the supplier.
  private final Model model = new Model(this::storage);

  private final TableId id = TableId.random();
  private final Map<Reader, CheckedSnapshot> open = new EnumMap<>(Reader.class);
  private final List<Reader> expired = new ArrayList<>();
  private long opened;

  /** The greatest age at which a read has succeeded, in seconds. */
  private long isolatedSeconds;

  @Test
  @Timeout(value = 7, unit = TimeUnit.DAYS) // A vendor can raise the age.
  void keepsOldSnapshotsIsolated() throws Exception {
    model.create(id, "Aging", 1);
    model.loadItems(id, INDEX, IntStream.range(0, ITEMS).mapToObj(i -> entry(i, 0)).toList());
    for (Reader reader : Reader.values()) {
      if (open.size() < storage().limits().permits()) {
        open.put(reader, openSnapshot(reader == Reader.STEADY ? Spaces.ITEMS : INDEX));
      } else {
        noteUnobserved("an old snapshot with a " + reader + " reader (needs more permits)");
      }
    }
    opened = System.nanoTime();
    read(Reader.IDLE, 1);
    Duration age = Contracts.snapshotAge();
    for (int step = 1; step <= STEPS; step++) {
      // Elapsed time is the condition under test.
      TimeUnit.NANOSECONDS.sleep(opened + age.toNanos() / STEPS * step - System.nanoTime());
      change(step);
      if (step % (STEPS / 2) == 0 && !flushAndCompact() && step == STEPS) {
        noteUnobserved("a compaction (needs BackendUnderTest.compact)");
      }
      read(Reader.STEADY, ITEMS / (STEPS + 2));
    }
    for (Reader reader : Reader.values()) {
      read(reader, ITEMS);
      use(reader, CheckedSnapshot::finish);
    }
    closeSnapshots();
    try (CheckedSnapshot young = openSnapshot(INDEX)) {
      young.finish();
    }
    noteUnobserved(
        "isolation beyond an age of %d s, up to which it held (%s)"
            .formatted(
                expired.isEmpty() ? age.toSeconds() : isolatedSeconds,
                expired.isEmpty()
                    ? "raise stillpoint.tck.snapshotSeconds"
                    : "the snapshots of the readers " + expired + " EXPIRED"));
  }

  private CheckedSnapshot openSnapshot(int firstSpace) {
    // An export reads the items in any order.
    return new CheckedSnapshot(snapshotEngine(), model, id, firstSpace, firstSpace == Spaces.ITEMS);
  }

  /** Overwrites, deletes and inserts entries all over the items and the index. */
  private void change(int step) {
    List<Change> changes = new ArrayList<>();
    for (int i = step; i < ITEMS; i += ITEMS / 15) {
      for (int space : List.of(Spaces.ITEMS, INDEX)) {
        for (Entry put : List.of(entry(i, step), entry(ITEMS + i, step))) {
          changes.add(Change.put(id, space, put.key(), Expectation.any(), put.value()));
        }
        changes.add(Change.delete(id, space, entry(i + STEPS, step).key(), Expectation.any()));
      }
    }
    model.commit(changes);
  }

  private static Entry entry(int number, int version) {
    EntryKey key = key("p" + number % 97, "" + number);
    return new Entry(key, WriteId.fresh(), Model.value(key, text("version " + version)));
  }

  private void read(Reader reader, int entries) {
    use(reader, snapshot -> IntStream.range(0, entries).forEach(i -> snapshot.readOne()));
  }

  private void use(Reader reader, Consumer<CheckedSnapshot> reads) {
    CheckedSnapshot snapshot = open.get(reader);
    if (snapshot == null || expired.contains(reader)) {
      return;
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - opened);
    try {
      reads.accept(snapshot);
      isolatedSeconds = seconds;
    } catch (SnapshotExpiredException e) {
      expired.add(reader);
    } catch (AssertionError e) {
      throw new AssertionError(
          "[CONF-1/aged] at an age of %d s, with the %s reader: %s"
              .formatted(seconds, reader, e.getMessage()),
          e);
    }
  }

  @AfterEach
  void closeSnapshots() {
    open.values().forEach(CheckedSnapshot::close);
  }
}
