package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.Chase;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Races each way to read or write a key with each way to write it, to find a cache or shortcut that
 * bypasses the backend's locking. If instances may overlap, the calls go to two of them.
 */
@Tag("DDB-11")
@Tag(Contracts.FULL)
public abstract class FastPathContract extends ContractTest {
  /** The number of further keys in a call with several. */
  private static final int NEIGHBORS = 4;

  /** In RocksDB, a read cache that was filled too late showed in about one write of 140. */
  private static final int WRITES = 2_000;

  /** Such a cache of catalog records showed in about one alter of 90. */
  private static final int ALTERS = 1_200;

  private enum Read {
    ONE_KEY,
    SEVERAL_KEYS,
    EACH_KEY,
    PARTITION,
    SCAN
  }

  private enum Write {
    PUT,
    DELETE,
    BATCH,
    LOCKED_PUT,
    LOAD,
    LOAD_ITEMS
  }

  /**
   * A key that no call has read yet.
   *
   * @param old its entry before the race
   * @param visited the instance whose call is overtaken
   * @param read how that instance reads the key
   */
  private record Subject(EntryKey key, Optional<Entry> old, StorageEngine visited, Read read) {}

  private final Random random = new Random(seed());
  private final Map<Subject, Optional<Entry>> acknowledged = new ConcurrentHashMap<>();

  /** The record that the backend last acknowledged. */
  private volatile StoredTable table;

  private Chase chase;

  @BeforeEach
  void startChase() {
    table = createTable("Chased");
    chase = newChase();
  }

  @AfterEach
  void stopChase() {
    if (chase != null) {
      chase.close();
    }
  }

  /** Detects a read that stores or shares its result after a write has invalidated it. */
  @Test
  void readsWriteThatOvertookEarlierRead() throws Exception {
    List<Write> writes = supported(Write.values());
    repeatFor(
        Duration.ofSeconds(15),
        WRITES,
        round ->
            chase
                .run(
                    newSubjects(round),
                    subject -> {
                      read(subject, /* consistent= */ random.nextInt(4) > 0);
                      // Check at once too, because a write of another key may clear the whole
                      // cache.
                      requireAcknowledged("DDB-11/stale-read", subject);
                    },
                    subject -> {
                      write(anyStorage(), subject, pick(writes), random.nextBoolean())
                          .ifPresent(written -> acknowledged.put(subject, written.entry()));
                      requireAcknowledged("DDB-11/stale-read", subject);
                    })
                .forEach(subject -> requireAcknowledged("DDB-11/stale-read", subject)));
    requireSomeAcknowledged();
  }

  /**
   * The visitors expect the old entry. In either serial order, the key therefore ends up as the
   * overtaking write left it.
   */
  @Test
  void keepsWriteThatOvertookConditionalWrite() throws Exception {
    List<Write> writes = supported(Write.PUT, Write.DELETE, Write.BATCH, Write.LOCKED_PUT);
    repeatFor(
        Duration.ofSeconds(10),
        WRITES,
        round -> {
          Set<Subject> visitorWon = ConcurrentHashMap.newKeySet();
          Set<Subject> conditionalWriterWon = ConcurrentHashMap.newKeySet();
          List<Subject> overtaken =
              chase.run(
                  newSubjects(round),
                  subject ->
                      write(subject.visited(), subject, pick(writes), /* conditional= */ true)
                          .ifPresent(written -> visitorWon.add(subject)),
                  subject -> {
                    boolean conditional = random.nextInt(3) == 0;
                    Optional<Written> written =
                        write(anyStorage(), subject, pick(writes), conditional);
                    written.ifPresent(applied -> acknowledged.put(subject, applied.entry()));
                    if (conditional && written.isPresent()) {
                      conditionalWriterWon.add(subject);
                    }
                  });
          for (Subject subject : overtaken) {
            require(
                "DDB-11/lost-write",
                "at most one of two writes that expect the same entry is applied",
                !(visitorWon.contains(subject) && conditionalWriterWon.contains(subject)),
                () -> "both were, for " + subject);
            requireAcknowledged("DDB-11/lost-write", subject);
          }
        });
    requireSomeAcknowledged();
  }

  /** Detects a cached catalog record that outlives an {@code alter}. */
  @Test
  @Tag("DDB-5")
  void describesAlterThatOvertookEarlierCall() throws Exception {
    repeatFor(
        Duration.ofSeconds(10),
        ALTERS,
        round -> {
          chase.run(
              IntStream.range(0, 10 * Chase.length(round)).boxed().toList(),
              visit -> requireRevision(table),
              visit -> alter());
          requireRevision(table);
        });
  }

  private void alter() {
    StoredTable old = table;
    table =
        anyStorage().alter(old.id(), old.revision(), text("v"), old.spaces(), defaultDeadline());
  }

  /** Requires that one random kind of call knows this revision of the table, or a later one. */
  private void requireRevision(StoredTable known) {
    StorageEngine storage = anyStorage();
    long seen =
        switch (random.nextInt(3)) {
          case 0 -> storage.describe(table.id(), defaultDeadline()).orElseThrow().revision();
          case 1 -> storage.tables(defaultDeadline()).get(0).revision();
          default -> revisionSeenByRead(storage, known.at());
        };
    require(
        "DDB-5/stale-record",
        "a call that begins after alter returned revision " + known.revision() + " sees it",
        seen >= known.revision(),
        () -> "revision " + seen);
  }

  private long revisionSeenByRead(StorageEngine storage, TableRevision planned) {
    try {
      chase.await(
          storage.read(List.of(planned), List.of(address(key("p", ""))), true, defaultDeadline()));
      return planned.revision();
    } catch (StaleRevisionException e) {
      return e.currentRevision();
    }
  }

  /** Returns unused keys, each in its own partition, after loading half of them. */
  private List<Subject> newSubjects(int round) {
    List<Subject> subjects = new ArrayList<>();
    for (int i = 0; i < Chase.length(round); i++) {
      EntryKey key = key(round + "-" + i, "");
      Optional<Entry> old = i % 2 == 0 ? Optional.of(newEntry(key)) : Optional.empty();
      // Reads of one key are the likeliest to have a cache.
      Read read = random.nextBoolean() ? Read.ONE_KEY : pick(List.of(Read.values()));
      subjects.add(new Subject(key, old, anyStorage(), read));
    }
    List<Entry> present = subjects.stream().flatMap(subject -> subject.old().stream()).toList();
    anyStorage().load(table.at(), Spaces.ITEMS, present, defaultDeadline());
    return subjects;
  }

  private void requireAcknowledged(String id, Subject subject) {
    Optional<Entry> written = acknowledged.get(subject);
    if (written != null) {
      requireEqual(
          id,
          "a read of " + subject.read() + " returns the last acknowledged write",
          written,
          read(subject, /* consistent= */ true));
    }
  }

  private void requireSomeAcknowledged() {
    require(
        "DDB-4/applied", "some write of a race is applied", !acknowledged.isEmpty(), () -> "none");
  }

  private Optional<Entry> read(Subject subject, boolean consistent) {
    StorageEngine storage = subject.visited();
    EntryKey key = subject.key();
    List<TableRevision> planned = List.of(table.at());
    List<ReadKey> one = List.of(address(key));
    List<ReadKey> several =
        Stream.concat(neighbors(key), Stream.of(key)).map(this::address).toList();
    KeyRange partition = new KeyRange.OfPartition(key.partition(), SortRange.ALL, false);
    Deadline deadline = defaultDeadline();
    List<@Nullable Entry> entries =
        switch (subject.read()) {
          case ONE_KEY -> chase.await(storage.read(planned, one, consistent, deadline));
          case SEVERAL_KEYS -> chase.await(storage.read(planned, several, consistent, deadline));
          case EACH_KEY -> chase.await(storage.readEach(planned, several, consistent, deadline));
          case PARTITION -> firstOf(storage, partition, consistent);
          case SCAN -> firstOf(storage, new KeyRange.OfSpace(key, null), consistent);
        };
    return entries.stream().filter(entry -> entry != null && entry.key().equals(key)).findAny();
  }

  private List<@Nullable Entry> firstOf(StorageEngine storage, KeyRange range, boolean consistent) {
    RangeRequest request =
        new RangeRequest(table.at(), Spaces.ITEMS, range, 1, 1 << 20, Fetch.VALUES, consistent);
    return new ArrayList<>(chase.await(storage.range(request, defaultDeadline())).entries());
  }

  /** An acknowledged write, and the entry that it left. */
  private record Written(Optional<Entry> entry) {}

  /**
   * Changes the subject's entry. An absent entry is put instead of deleted.
   *
   * @param conditional whether a commit expects the old entry
   * @return empty if the write was not applied
   */
  private Optional<Written> write(
      StorageEngine storage, Subject subject, Write kind, boolean conditional) {
    EntryKey key = subject.key();
    Entry entry = newEntry(key);
    Expectation expectation =
        conditional ? Expectation.unchanged(subject.old().orElse(null)) : Expectation.any();
    boolean deletes = kind == Write.DELETE && subject.old().isPresent();
    Change change =
        deletes
            ? Change.delete(table.id(), Spaces.ITEMS, key, expectation)
            : Change.put(table.id(), Spaces.ITEMS, key, expectation, entry.value());
    Batch single = new Batch(entry.writeId(), List.of(table.at()), List.of(change));
    boolean applied =
        switch (kind) {
          case PUT, DELETE -> isApplied(chase.await(storage.commit(single, defaultDeadline())));
          case BATCH -> isApplied(chase.await(storage.commit(widen(single), defaultDeadline())));
          case LOCKED_PUT -> commitLocked(storage, single);
          case LOAD -> {
            storage.load(table.at(), Spaces.ITEMS, List.of(entry), defaultDeadline());
            yield true;
          }
          case LOAD_ITEMS -> {
            LoadedItem item = new LoadedItem(entry, Map.of(Spaces.FIRST_INDEX, entry));
            storage.loadItems(table.at(), List.of(item), defaultDeadline());
            yield true;
          }
        };
    Written written = new Written(deletes ? Optional.empty() : Optional.of(entry));
    return applied ? Optional.of(written) : Optional.empty();
  }

  /** Adds puts of other keys to a batch of one change. */
  private Batch widen(Batch single) {
    List<Change> changes = new ArrayList<>(single.changes());
    neighbors(changes.get(0).key())
        .map(key -> Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), value(key)))
        .forEach(changes::add);
    return new Batch(single.writeId(), single.tables(), changes);
  }

  private boolean commitLocked(StorageEngine storage, Batch single) {
    List<ReadKey> keys = List.of(address(single.changes().get(0).key()));
    try (KeyLock lock = storage.lock(single.tables(), keys, defaultDeadline()).orElseThrow()) {
      return isApplied(lock.commit(single));
    } catch (TransientException e) {
      return false;
    }
  }

  private static boolean isApplied(CommitOutcome outcome) {
    require(
        "DDB-4/known-outcome",
        "a commit that only meets other commits has a known outcome, and is not stale",
        !(outcome instanceof CommitOutcome.Unknown || outcome instanceof CommitOutcome.Stale),
        () -> outcome);
    return outcome instanceof CommitOutcome.Applied;
  }

  private List<Write> supported(Write... writes) {
    return Stream.of(writes)
        .filter(write -> write != Write.LOCKED_PUT || backendUnderTest().locksKeys())
        .toList();
  }

  /** Returns keys that follow the given one in its partition. */
  private static Stream<EntryKey> neighbors(EntryKey key) {
    return IntStream.range(0, NEIGHBORS).mapToObj(i -> new EntryKey(key.partition(), text("" + i)));
  }

  private static Entry newEntry(EntryKey key) {
    return new Entry(key, WriteId.fresh(), value(key));
  }

  private static Bytes value(EntryKey key) {
    return Model.value(key, text("x"));
  }

  private ReadKey address(EntryKey key) {
    return new ReadKey(table.id(), Spaces.ITEMS, key);
  }

  private StorageEngine anyStorage() {
    return pick(instances()).storage();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
