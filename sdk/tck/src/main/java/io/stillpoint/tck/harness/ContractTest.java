package io.stillpoint.tck.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Base class of all contracts. Opens an instance on an empty database for each test and provides
 * helpers for common SPI calls.
 */
@ExtendWith({ResultRecorder.class, FailureExplainer.class})
public abstract class ContractTest {
  /** The account that tests create tables in. */
  protected static final String ACCOUNT = "000000000000";

  private final List<String> unobserved = new ArrayList<>();
  private BackendUnderTest backend;
  private BackendUnderTest.Instance instance;

  /** The innermost test instance that is a {@link BackendSource}. */
  private Optional<BackendSource> source = Optional.empty();

  @RegisterExtension
  final BeforeEachCallback sourceFinder =
      test -> source = test.getRequiredTestInstances().findInstance(BackendSource.class);

  @BeforeEach
  void openInstance() throws IOException {
    backend =
        source
            .orElseThrow(
                () ->
                    new AssertionError(
                        getClass().getName()
                            + " or an enclosing class must implement BackendSource"))
            .backend();
    instance = backend.open();
    if (needsCoordinationStore() && instance.coordination() == null) {
      WithGenericStore generic = new WithGenericStore(backend);
      backend = generic;
      BackendUnderTest.Instance plain = instance;
      // Whether or not it succeeds, the next call takes over the closing of the instance.
      instance = null;
      instance = generic.attach(plain);
    }
  }

  /** Returns whether a backend without a coordination store gets the server's generic one. */
  protected boolean needsCoordinationStore() {
    return false;
  }

  @AfterEach
  void closeInstance() throws IOException {
    try {
      if (instance != null) {
        instance.close();
      }
    } finally {
      if (backend != null) {
        backend.close();
      }
    }
  }

  protected final BackendUnderTest.Instance instance() {
    return instance;
  }

  /** Returns the instance's coordination store, and fails the test if the backend has none. */
  protected final CoordinationStore coordinationStore() {
    return ContractAssertions.present(instance.coordination(), "a coordination store");
  }

  /** Returns the instance's snapshot engine, and fails the test if the backend has none. */
  protected final SnapshotEngine snapshotEngine() {
    return ContractAssertions.present(instance.snapshots(), "a snapshot engine");
  }

  protected final StorageEngine storage() {
    return instance.storage();
  }

  protected final boolean isDurable() {
    return backend.isDurable();
  }

  /** Closes the instance and reopens it on the same database. */
  protected final void reopen() throws IOException {
    whileClosed(() -> {});
  }

  /**
   * Reopens the instance with delayed deletes. Returns false if the backend does not support them.
   */
  protected final boolean reopenWithDelayedDeletes(Duration delay) throws IOException {
    instance.close();
    Optional<BackendUnderTest.Instance> delayed = backend.openWithDelayedDeletes(delay);
    instance = delayed.isPresent() ? delayed.get() : backend.open();
    return delayed.isPresent();
  }

  /** Closes the instance, runs an action on the database and reopens the instance. */
  protected final void whileClosed(Maintenance maintenance) throws IOException {
    instance.close();
    try {
      maintenance.run();
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(e);
    }
    instance = backend.open();
  }

  /** An action that runs while no instance is open. */
  @FunctionalInterface
  protected interface Maintenance {
    void run() throws Exception;
  }

  protected final BackendUnderTest backendUnderTest() {
    return backend;
  }

  /**
   * Skips the test if the backend cannot expose the behavior, so that it does not count as passed.
   */
  protected static void requireObservable(boolean observable, String feature) {
    Assumptions.assumeTrue(observable, () -> "not observable: " + feature);
  }

  /** Reports a feature that the test could not observe, although it checked the rest. */
  protected final void noteUnobserved(String feature) {
    unobserved.add(feature);
  }

  /** Returns the features that this test could not observe. */
  public final List<String> unobserved() {
    return List.copyOf(unobserved);
  }

  /**
   * Repeats a race until a miss is improbable: 300 rounds miss a defect that shows in one of 20
   * less than once in a million runs. A fast backend has narrower gaps, so it goes on for two
   * seconds. A slow one stops after a minute, which the report notes.
   */
  protected final void repeat(int usual, Round round) throws Exception {
    int rounds = rounds(usual);
    Deadline end = Deadline.after(Duration.ofSeconds(Contracts.isSample() ? 0 : 2));
    Deadline limit = Deadline.after(Duration.ofMinutes(1));
    for (int i = 0; i < rounds || (!end.hasPassed() && i < 20 * rounds); i++) {
      if (limit.hasPassed()) {
        noteUnobserved(
            "more than " + i + " of " + rounds + " rounds of a race, which took a minute");
        return;
      }
      round.run(i);
    }
  }

  /** Returns the number of rounds for this backend and run. */
  protected final int rounds(int usual) {
    return Math.max(2, backend.repetitions(usual) / (Contracts.isSample() ? 25 : 1));
  }

  /** One round of a race, numbered from 0. */
  @FunctionalInterface
  protected interface Round {
    void run(int number) throws Exception;
  }

  /** Returns the seed of a randomized test, and prints it. */
  protected static long seed() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("Repeat with -Dstillpoint.seed=" + seed);
    return seed;
  }

  /** Returns the deadline of a call whose duration is not under test. */
  protected static Deadline defaultDeadline() {
    return Model.deadline();
  }

  protected static EntryKey key(String partition, String sort) {
    return new EntryKey(Bytes.utf8(partition), Bytes.utf8(sort));
  }

  protected static Bytes text(String text) {
    return Bytes.utf8(text);
  }

  /** Creates a table with the fixed spaces and one index space. */
  protected final StoredTable createTable(String name) {
    Set<Integer> spaces = new LinkedHashSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    return storage()
        .create(
            new NewTable(TableId.random(), ACCOUNT, name, spaces, text("v1")), defaultDeadline());
  }

  protected final CommitOutcome commit(TableRevision table, Change... changes) {
    return Commits.commit(
        storage(), new Batch(WriteId.fresh(), List.of(table), List.of(changes)), defaultDeadline());
  }

  protected final CommitOutcome.Applied apply(TableRevision table, Change... changes) {
    return assertInstanceOf(CommitOutcome.Applied.class, commit(table, changes));
  }

  protected final void put(TableRevision table, EntryKey key, String value) {
    apply(
        table, Change.put(table.table(), Spaces.ITEMS, key, Expectation.any(), Bytes.utf8(value)));
  }

  /** Reads an entry, or returns null if it is absent. */
  protected final Entry read(TableRevision table, int space, EntryKey key) {
    List<Entry> entries =
        Stages.await(
            storage()
                .read(
                    List.of(table),
                    List.of(new ReadKey(table.table(), space, key)),
                    true,
                    defaultDeadline()));
    assertEquals(1, entries.size(), "read returns one element per key");
    return entries.get(0);
  }

  /** Reads an item's value as text, or returns null if it is absent. */
  protected final @Nullable String value(TableRevision table, EntryKey key) {
    Entry entry = read(table, Spaces.ITEMS, key);
    return entry == null ? null : entry.value().utf8();
  }
}
