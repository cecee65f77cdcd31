package io.stillpoint.tck.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.backend.UpdateMode;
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
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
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
  public static final String ACCOUNT = "000000000000";

  /** An account for tables whose names also exist in {@link #ACCOUNT}. */
  public static final String OTHER_ACCOUNT = "000000000001";

  private final List<String> unobserved = new ArrayList<>();
  private final Work work = new Work();
  private BackendUnderTest backend;
  private BackendUnderTest.Instance instance;
  private BackendUnderTest.@Nullable Instance second;

  /** The innermost test instance that is a {@link BackendSource}. */
  private Optional<BackendSource> source = Optional.empty();

  @RegisterExtension
  final BeforeEachCallback sourceFinder =
      test -> source = test.getRequiredTestInstances().findInstance(BackendSource.class);

  @BeforeEach
  void openInstance() throws IOException {
    backend =
        source
            .orElseThrow(() ->
                new AssertionError(
                    getClass().getName() + " or an enclosing class must implement BackendSource"))
            .backend();
    instance = openFirst();
    if (needsCoordinationStore() && instance.coordination() == null) {
      WithGenericStore generic = new WithGenericStore(backend);
      backend = generic;
      instance = generic.attach(instance);
      coordinationStore().epoch(defaultDeadline());
    }
  }

  /** Opens the instance with which a test begins, on the empty database. */
  protected BackendUnderTest.Instance openFirst() throws IOException {
    return backend.open();
  }

  /** Returns whether the coordination store is the server's generic one. */
  protected final boolean usesGenericStore() {
    return backend instanceof WithGenericStore;
  }

  /** Returns whether a backend without a coordination store gets the server's generic one. */
  protected boolean needsCoordinationStore() {
    return false;
  }

  @AfterEach
  void closeInstance() throws IOException {
    try {
      try {
        if (second != null) {
          second.close();
        }
      } finally {
        if (instance != null) {
          instance.close();
        }
      }
    } finally {
      if (backend != null) {
        backend.close();
      }
    }
    // A busy run asks for too little work, so only its report says which tests lack some.
    Assumptions.assumeTrue(
        Contracts.isBusy() || shortfalls().isEmpty(), () -> "inconclusive: " + shortfalls());
  }

  protected final BackendUnderTest.Instance instance() {
    return instance;
  }

  /**
   * Returns the instance, followed by a second one on the same database if the backend is durable
   * and its instances may overlap. The second stays open until the test ends.
   */
  protected final synchronized List<BackendUnderTest.Instance> instances() {
    if (second == null && isDurable() && backend.updateMode() == UpdateMode.OVERLAPPING) {
      try {
        second = backend.open();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return second == null ? List.of(instance) : List.of(instance, second);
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

  /** Lets the database flush and compact. Returns false if the harness cannot compact it. */
  protected final boolean flushAndCompact() throws IOException {
    storage().flush(defaultDeadline());
    return backend.compact(instance);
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

  /** Returns the counter of this test's work. */
  protected final Work work() {
    return work;
  }

  /** Describes the work that the finished test lacks. Unless this is empty, it is inconclusive. */
  public final List<String> shortfalls() {
    return work.shortfalls();
  }

  /**
   * Repeats a round until each unit of {@link Work} that it counts has happened the usual number of
   * times. A miss is then improbable: 300 races miss a defect that shows in one of 20 less than
   * once in a million runs.
   */
  protected final void repeat(int usual, Round round) throws Exception {
    work.repeat(new Work.Goal(usual, rounds(usual)), round);
  }

  /**
   * Like {@link #repeat}, for work that takes long. A fast backend, whose gaps are narrower, goes
   * on for the given time. A {@linkplain Contracts#isBusy busy} run stops after a second.
   */
  protected final void repeatFor(Duration minimum, int usual, Round round) throws Exception {
    work.repeatFor(minimum, new Work.Goal(usual, rounds(usual)), round);
  }

  /**
   * Runs a {@link Race}, which counts as work if two of its calls were in progress at once.
   *
   * @param calls completes "races of"
   */
  protected final <T> List<T> race(String calls, List<Callable<T>> callers) throws Exception {
    return race(calls, callers.size(), callers::get);
  }

  /** Like {@link #race(String, List)}, and creates each caller from its index. */
  protected final <T> List<T> race(String calls, int callers, IntFunction<Callable<T>> caller)
      throws Exception {
    return Race.runCounted(work, "races of " + calls + " that overlapped", callers, caller);
  }

  /** Starts a chase, which the caller must close. */
  protected final Chase newChase() {
    return new Chase(work);
  }

  /**
   * Adds objects in ever larger steps until there are {@code goal}. If time runs out, the test goes
   * on with at least the minimum, and is inconclusive.
   */
  protected final void grow(String objects, int minimum, int goal, Growth growth) {
    work.grow(objects, minimum, goal, growth);
  }

  /** Adds the objects with the numbers from {@code from}, inclusive, to {@code to}, exclusive. */
  @FunctionalInterface
  protected interface Growth {
    void add(int from, int to);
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
