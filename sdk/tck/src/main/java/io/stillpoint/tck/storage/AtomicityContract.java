package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Weakening;
import io.stillpoint.tck.model.Population;
import io.stillpoint.tck.model.Rewrites;
import io.stillpoint.tck.model.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that a batch of any size is one indivisible step. Concurrent reads, pages and snapshots
 * see all of it or nothing, and no other call comes between its checks and its writes.
 */
@Tag("DDB-11")
@Tag(Contracts.FULL)
public abstract class AtomicityContract extends ContractTest {
  private static final Duration MINIMUM_TIME = Duration.ofSeconds(2);

  @SuppressWarnings("this-escape") // Only tests call the supplier.
  private final Model model = new Model(this::storage);

  private final TableId id = TableId.random();
  private final Random random = new Random(0);

  /** A write, and the call that tries to come between its checks and its effect. */
  private enum Rivalry {
    COMMIT_AND_SINGLE_PUT,
    COMMIT_AND_ALTER,
    TWO_COMMITS,
    LOAD_AND_ALTER
  }

  @BeforeEach
  void createTable() {
    model.create(id, "Atomic", 1);
  }

  @ParameterizedTest
  @EnumSource
  void readsBatchAtOneInstant(Shape shape) throws Exception {
    requireObservable(
        !Contracts.isBusy() || shape == Shape.SMALL || shape == Shape.MANY_ENTRIES,
        "some sizes, which a busy run omits");
    Population population = population(shape);
    List<ReadKey> keys = addresses(population, id, Spaces.ITEMS, population.batchCapacity());
    Rewrites rewrites = new Rewrites(model, storage(), keys, population);
    rewrites.readByKey(Population.sample(keys, 3));
    rewrites.readByKey(keys);
    readSpace(rewrites, keys);
    observe(rewrites, shape);
  }

  @Test
  void readsBatchAcrossTablesAndSpacesAtOneInstant() throws Exception {
    Population population = population(Shape.SMALL);
    List<ReadKey> keys = new ArrayList<>();
    for (TableId table :
        List.of(
            id,
            model.create(TableId.random(), "Second", 1).id(),
            model.create(TableId.random(), "Third", 1).id())) {
      for (int space : List.of(Spaces.ITEMS, Spaces.TOKENS, Spaces.STREAM)) {
        keys.addAll(addresses(population, table, space, 2));
      }
    }
    if (!declares(Weakening.UNLOCKED_DERIVED_ENTRIES)) {
      keys.addAll(addresses(population, id, Spaces.FIRST_INDEX, 2));
      if (!declares(Weakening.AT_LEAST_ONCE_QUEUES)) {
        keys.addAll(addresses(population, id, Spaces.DIRTY, 2));
      }
    }
    observeByKey(population, keys);
  }

  /** Small reads and batches often have a code path of their own. */
  @ParameterizedTest
  @ValueSource(ints = {Spaces.ITEMS, Spaces.STREAM, Spaces.FIRST_INDEX})
  void readsPairAtOneInstant(int space) throws Exception {
    requireObservable(
        !Spaces.isDerived(space) || !declares(Weakening.UNLOCKED_DERIVED_ENTRIES),
        "an item and its index entry at one instant, which the backend does not promise");
    observeByKey(
        population(Shape.SMALL),
        List.of(
            new ReadKey(id, Spaces.ITEMS, key("p", "")),
            new ReadKey(id, space, key(space == Spaces.ITEMS ? "q" : "p", ""))));
  }

  @Test
  void readsIndexPageAtOneInstant() throws Exception {
    requireObservable(
        !declares(Weakening.READ_COMMITTED_RANGES),
        "pages of one instant, which the backend does not promise");
    Population population = population(Shape.SMALL);
    List<ReadKey> keys = addresses(population, id, Spaces.FIRST_INDEX, population.batchCapacity());
    Rewrites rewrites = new Rewrites(model, storage(), keys, population);
    readSpace(rewrites, keys);
    observe(rewrites, Shape.SMALL);
  }

  private void observeByKey(Population population, List<ReadKey> keys) throws Exception {
    Rewrites rewrites = new Rewrites(model, storage(), keys, population);
    rewrites.readByKey(keys);
    observe(rewrites, Shape.SMALL);
  }

  private void readSpace(Rewrites rewrites, List<ReadKey> keys) {
    if (!declares(Weakening.READ_COMMITTED_RANGES)) {
      rewrites.readPages(keys);
    }
    if (backendUnderTest().snapshotBehavior().supported()) {
      rewrites.readSnapshots(snapshotEngine(), keys);
    }
  }

  /**
   * Each cycle commits every kind of batch, and then waits for readers that it has starved. One
   * thread repeats the first reader, and the others take the readers in turn. Small batches leave
   * narrow gaps, so they need more cycles and more competition for the processors.
   */
  private void observe(Rewrites rewrites, Shape shape) throws Exception {
    List<Runnable> readers = rewrites.readers();
    Set<Integer> finished = ConcurrentHashMap.newKeySet();
    AtomicInteger turn = new AtomicInteger();
    IntConsumer check =
        thread -> {
          int reader = thread == 0 ? 0 : turn.incrementAndGet() % readers.size();
          readers.get(reader).run();
          finished.add(reader);
        };
    boolean small = shape == Shape.SMALL;
    try (Observers observers =
        small
            ? new Observers(work(), 4, Observers.Pauses.PREEMPTED, check)
            : new Observers(work(), 2, Observers.Pauses.NONE, check)) {
      Round round =
          cycle -> {
            finished.clear();
            for (int batch = 0; batch < Rewrites.CYCLE; batch++) {
              observers.write(rewrites::commitNext);
            }
            work()
                .count(
                    "cycles of batches that every reader checked",
                    Wait.until(
                        defaultDeadline(),
                        Duration.ofMillis(1),
                        () -> finished.size() == readers.size() || observers.hasFailed()));
          };
      if (small) {
        repeat(100, round);
      } else {
        repeatFor(MINIMUM_TIME, 15, round);
      }
    }
  }

  /**
   * A backend may prepare a large write outside its lock. The rival starts at a random point of the
   * time that such a write takes. Other contracts race small writes.
   */
  @ParameterizedTest
  @EnumSource(names = {"LONG_KEYS", "HUGE_VALUES", "MANY_ENTRIES"})
  void checksAndWritesInOneStep(Shape shape) throws Exception {
    random.setSeed(seed());
    Population population = population(shape);
    List<Entry> items =
        Population.sample(population.keys(), population.batchCapacity()).stream()
            .map(key -> new Entry(key, WriteId.fresh(), population.value(key)))
            .toList();
    int rivalries = Rivalry.values().length;
    int firstRivalry = random.nextInt(rivalries);
    AtomicLong writeNanos = new AtomicLong();
    repeatFor(
        MINIMUM_TIME,
        30 * rivalries,
        round -> {
          Rivalry rivalry = Rivalry.values()[(firstRivalry + round) % rivalries];
          // The checks come early in a write, so short delays are more frequent.
          Duration delay =
              Duration.ofNanos((long) (writeNanos.get() * Math.pow(random.nextDouble(), 2) / 2));
          long start = System.nanoTime();
          switch (rivalry) {
            case COMMIT_AND_SINGLE_PUT ->
                raceCommit(
                    items,
                    List.of(
                        new Entry(
                            items.get(0).key(),
                            WriteId.fresh(),
                            Model.value(items.get(0).key(), Bytes.EMPTY))),
                    delay);
            case TWO_COMMITS -> raceCommit(items, items, Duration.ZERO);
            case COMMIT_AND_ALTER -> raceAlter(items, commitOf(items), delay);
            case LOAD_AND_ALTER -> raceAlter(items, loadOf(items), delay);
          }
          if (rivalry == Rivalry.TWO_COMMITS) {
            writeNanos.set((System.nanoTime() - start) / 2);
          }
        });
  }

  private void raceCommit(List<Entry> items, List<Entry> rivalItems, Duration delay)
      throws Exception {
    Callable<Boolean> rival = commitOf(rivalItems);
    List<Boolean> applied =
        race("a large write", List.of(commitOf(items), () -> Wait.pause(delay) && rival.call()));
    require(
        "DDB-11/large-condition",
        "of two batches that replace the same version, at most one is applied",
        applied.contains(false),
        () -> "both, with " + items.size() + " and " + rivalItems.size() + " changes");
  }

  private void raceAlter(List<Entry> items, Callable<Boolean> write, Duration delay)
      throws Exception {
    // Even a load that is written in chunks must not reach its last entry after the alter.
    EntryKey last = items.getLast().key();
    AtomicReference<Expectation> afterAlter = new AtomicReference<>();
    race(
        "a large write",
        List.of(
            write,
            () -> {
              Wait.pause(delay);
              model.alter(id, text("next"), Set.of(Spaces.FIRST_INDEX));
              afterAlter.set(currentVersion(last));
              return true;
            }));
    requireEqual(
        "DDB-5/late-write",
        "a write of " + items.size() + " entries has no effect once alter has returned",
        currentVersion(last),
        afterAlter.get());
  }

  /**
   * Plans a commit on the condition that its first item is unchanged. Yields whether it applied.
   */
  private Callable<Boolean> commitOf(List<Entry> items) {
    List<Change> puts = new ArrayList<>();
    for (Entry item : items) {
      Expectation expectation = puts.isEmpty() ? currentVersion(item.key()) : Expectation.any();
      puts.add(Change.put(id, Spaces.ITEMS, item.key(), expectation, item.value()));
    }
    Batch batch = model.batch(puts);
    return () ->
        Commits.commit(storage(), batch, defaultDeadline()) instanceof CommitOutcome.Applied;
  }

  private Callable<Boolean> loadOf(List<Entry> items) {
    TableRevision planned = model.table(id).at();
    List<Entry> fresh =
        items.stream().map(item -> new Entry(item.key(), WriteId.fresh(), item.value())).toList();
    return () -> {
      try {
        storage().load(planned, Spaces.ITEMS, fresh, defaultDeadline());
        return true;
      } catch (StaleRevisionException | TransientException | OutcomeUnknownException e) {
        return false;
      }
    };
  }

  private Expectation currentVersion(EntryKey key) {
    return Expectation.unchanged(read(model.table(id).at(), Spaces.ITEMS, key));
  }

  private Population population(Shape shape) {
    return new Population(shape, backendUnderTest(), storage().limits(), random);
  }

  private static List<ReadKey> addresses(
      Population population, TableId table, int space, int count) {
    return Population.sample(population.keys(), count).stream()
        .map(key -> new ReadKey(table, space, key))
        .toList();
  }

  private boolean declares(Weakening weakening) {
    return backendUnderTest().weakenings().contains(weakening);
  }
}
