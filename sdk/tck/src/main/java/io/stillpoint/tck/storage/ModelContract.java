package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the backend with the reference {@link Model} over a random sequence of calls. Keys,
 * table IDs and space numbers are chosen to be neighbors or prefixes of each other in common
 * encodings. If instances may overlap, each call goes to one of two.
 */
@Tag("DDB-4")
@Tag(Contracts.FULL)
public abstract class ModelContract extends ContractTest {
  private static final List<Bytes> PARTITIONS =
      keys(2048, "00", "0000", "00ff", "61", "6100", "6161", "61ff", "7f", "80", "ff", "ffff");
  private static final List<Bytes> SORTS =
      keys(1024, "", "00", "0000", "00ff", "61", "6100", "7f", "80", "ff", "ffff");

  private final Model model = new Model(this::anyStorage);
  private final List<TableId> tables = new ArrayList<>();
  private final List<TableRevision> outdated = new ArrayList<>();
  private final Random random = new Random();
  private int lastIndex = Spaces.FIRST_INDEX;

  /** Returns the given keys, and two of the greatest length that differ only in their last byte. */
  private static List<Bytes> keys(int longest, String... hex) {
    Bytes stem = Bytes.utf8("k".repeat(longest - 1));
    return Stream.concat(
            Stream.of(hex).map(each -> Bytes.wrap(HexFormat.of().parseHex(each))),
            Stream.of(stem.concat(text("a")), stem.concat(text("b"))))
        .toList();
  }

  @Test
  void behavesLikeReferenceModel() throws IOException {
    long seed = seed();
    random.setSeed(seed);
    long prefix = UUID.randomUUID().getMostSignificantBits();
    for (long suffix = 0xFE; suffix <= 0x100; suffix++) {
      tables.add(
          model
              .create(new TableId(new UUID(prefix, suffix)), "T".repeat(3 + tables.size()), 1)
              .id());
    }
    for (int step = 0; step < rounds(4000); step++) {
      try {
        step();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("step " + step + " of seed " + seed + ": " + e.getMessage(), e);
      }
    }
    compareAll();
  }

  /** The engine acts on these properties, and the other tests verify the harness's declarations. */
  @Test
  void declaresWhatIsTested() {
    Map<String, ?> properties = backendUnderTest().properties();
    if (ScanOrder.KEY.name().equals(properties.get(BackendProperties.SCAN_ORDER))) {
      require(
          "VEND-4/declared",
          "scan order KEY is the order of the keys",
          scansInKeyOrder(),
          () -> "another partitionOrder()");
    }
    if (properties.get(BackendProperties.PERMITS) instanceof Integer permits) {
      requireEqual(
          "VEND-4/declared",
          "limits() has the declared permits",
          permits,
          storage().limits().permits());
    }
    if (properties.get(BackendProperties.SLOTS) instanceof Integer slots) {
      requireEqual(
          "VEND-4/declared", "limits() has the declared slots", slots, storage().limits().slots());
    }
  }

  private StorageEngine anyStorage() {
    return pick(instances()).storage();
  }

  private boolean scansInKeyOrder() {
    return PARTITIONS.stream()
        .sorted(backendUnderTest().partitionOrder())
        .toList()
        .equals(PARTITIONS.stream().sorted().toList());
  }

  /** Makes one random call. Of 400 steps, 160 commit and one deletes and recreates a table. */
  private void step() throws IOException {
    StoredTable table = model.table(pick(tables));
    int choice = random.nextInt(400);
    if (choice < 160) {
      commit(table);
    } else if (choice < 290) {
      range(table);
    } else if (choice < 350) {
      read();
    } else if (choice < 375) {
      load(table);
    } else if (choice < 390) {
      callOutdated();
    } else if (choice < 397) {
      alter(table);
    } else if (choice < 398) {
      outdated.add(table.at());
      model.delete(table.id());
      model.create(table.id(), table.name(), table.revision() + 1000);
    } else {
      if (isDurable()) {
        reopen();
      }
      compareAll();
    }
  }

  private void compareAll() {
    Map<String, String> actual = Facts.read(anyStorage());
    require(
        "DDB-4/model-state",
        "the database holds what the model holds",
        actual.equals(model.facts()),
        () -> Facts.difference(model.facts(), actual));
  }

  private void commit(StoredTable first) {
    Map<ReadKey, Change> changes = new LinkedHashMap<>();
    int count = 1 + random.nextInt(random.nextBoolean() ? 2 : 8);
    while (changes.size() < count) {
      ReadKey at = address(random.nextInt(4) == 0 ? model.table(pick(tables)) : first);
      Change.Kind kind =
          pick(List.of(Change.Kind.PUT, Change.Kind.PUT, Change.Kind.PUT, Change.Kind.DELETE));
      boolean derived = Spaces.isDerived(at.space());
      kind = !derived && random.nextInt(6) == 0 ? Change.Kind.CHECK : kind;
      Expectation expectation = derived ? Expectation.any() : expectation(at, kind);
      Bytes value = kind == Change.Kind.PUT ? value(at) : null;
      boolean wantOld = !derived && kind != Change.Kind.CHECK && random.nextBoolean();
      changes.put(
          at, new Change(at.table(), at.space(), at.key(), expectation, kind, value, wantOld));
    }
    model.commit(List.copyOf(changes.values()));
  }

  /**
   * Returns a random expectation. One in ten ignores the stored entry and may fail. The others
   * hold, so that most batches are applied.
   */
  private Expectation expectation(ReadKey at, Change.Kind kind) {
    int choice = random.nextInt(20);
    if (choice < 2) {
      return choice == 0 ? Expectation.absent() : Expectation.writtenBy(WriteId.fresh());
    }
    return choice < 11 && kind != Change.Kind.CHECK
        ? Expectation.any()
        : Expectation.unchanged(expected(at));
  }

  private void read() {
    List<ReadKey> keys =
        Stream.generate(() -> address(model.table(pick(tables))))
            .distinct()
            .limit(1 + random.nextInt(12))
            .toList();
    List<TableRevision> planned = tables.stream().map(id -> model.table(id).at()).toList();
    List<Entry> actual =
        Stages.await(
            random.nextBoolean()
                ? anyStorage().read(planned, keys, true, Model.deadline())
                : anyStorage().readEach(planned, keys, true, Model.deadline()));
    requireEqual(
        "DDB-3/model-read",
        "a read returns the model's entries",
        keys.stream().map(this::expected).toList(),
        actual);
  }

  private void range(StoredTable table) {
    ReadKey at = address(table);
    if (!hasHeaders(at.space()) && !scansInKeyOrder()) {
      scanInAnyOrder(table, at.space());
      return;
    }
    KeyRange range;
    // The engine reads only items and indexes by partition.
    if (hasHeaders(at.space()) && random.nextBoolean()) {
      SortRange sorts =
          new SortRange(
              random.nextBoolean() ? Bytes.EMPTY : pick(SORTS),
              random.nextBoolean() ? null : pick(SORTS));
      range = new KeyRange.OfPartition(at.key().partition(), sorts, random.nextBoolean());
    } else {
      KeyRange.Segment segment =
          hasHeaders(at.space()) && random.nextInt(3) == 0
              ? new KeyRange.Segment(random.nextInt(3), 3)
              : null;
      range = new KeyRange.OfSpace(pick(Arrays.asList(null, at.key(), at.key().next())), segment);
    }
    RangeRequest request =
        new RangeRequest(
            table.at(),
            at.space(),
            range,
            pick(List.of(1, 2, 5, 1000)),
            pick(List.of(1, 100, 1 << 20, 1 << 20)),
            pick(List.of(Fetch.values())),
            true);
    Page expected = Page.of(inRange(model.space(table.id(), at.space()).values(), range), request);
    Page actual = Stages.await(anyStorage().range(request, Model.deadline()));
    int size = actual.entries().size();
    boolean isShort = size < expected.entries().size();
    // A backend may end a page early, but only after at least one entry.
    List<Entry> required =
        isShort ? expected.entries().subList(0, Math.max(1, size)) : expected.entries();
    boolean moreFollows = isShort || expected.more();
    require(
        "DDB-3/model-range",
        "a page is the model's page or a nonempty start of it, and says if more follows",
        actual.entries().equals(required) && (actual.more() || !moreFollows),
        () -> actual + ", not " + expected + ", for " + request);
  }

  /** A backend in token order may spread the other spaces differently from the items. */
  private void scanInAnyOrder(StoredTable table, int space) {
    requireEqual(
        "DDB-3/model-range",
        "the pages of a scan return each entry once",
        List.copyOf(model.space(table.id(), space).values()),
        Facts.scan(anyStorage(), table.at(), space, pick(List.of(2, 5, 20))).stream()
            .sorted(Comparator.comparing(Entry::key))
            .toList());
  }

  private List<Entry> inRange(Collection<Entry> space, KeyRange range) {
    Comparator<EntryKey> order =
        Comparator.comparing(EntryKey::partition, backendUnderTest().partitionOrder())
            .thenComparing(EntryKey::sort);
    // LEAST means the start of the space, even if the partition order puts other keys before it.
    Predicate<EntryKey> inside =
        range instanceof KeyRange.OfPartition part
            ? key -> key.partition().equals(part.partition()) && part.sorts().contains(key.sort())
            : key -> range.first().equals(EntryKey.LEAST) || order.compare(key, range.first()) >= 0;
    return space.stream()
        .filter(entry -> inside.test(entry.key()))
        .filter(entry -> range.segment() == null || range.segment().contains(entry.key()))
        .sorted(Comparator.comparing(Entry::key, range.backwards() ? order.reversed() : order))
        .toList();
  }

  private void load(StoredTable table) {
    int space = pick(List.of(Spaces.ITEMS, Spaces.ITEMS, Spaces.TOKENS, Spaces.STREAM));
    List<Entry> entries =
        Stream.generate(() -> address(table).key())
            .distinct()
            .limit(1 + random.nextInt(20))
            .map(key -> new Entry(key, WriteId.fresh(), value(new ReadKey(table.id(), space, key))))
            .toList();
    if (space == Spaces.ITEMS && random.nextBoolean()) {
      model.loadItems(table.id(), Collections.max(table.spaces()), entries);
    } else {
      model.load(table.id(), space, entries);
    }
  }

  /** Adds an index and may drop others. Numbers 256 apart collide if stored in one byte. */
  private void alter(StoredTable table) {
    Set<Integer> indexes = new TreeSet<>(table.spaces());
    indexes.removeIf(space -> !Spaces.isIndex(space) || random.nextInt(3) == 0);
    lastIndex += pick(List.of(1, 256 - lastIndex % 256, 256));
    indexes.add(lastIndex);
    outdated.add(table.at());
    model.alter(table.id(), bytes(pick(List.of(1, 100, 70_000))), indexes);
  }

  /**
   * Makes calls with a table's past or future revision, and requires each to be rejected as stale.
   * The later comparisons show if one of these calls has an effect.
   */
  private void callOutdated() {
    if (outdated.isEmpty()) {
      return;
    }
    StoredTable current = model.table(pick(tables));
    TableRevision old =
        random.nextInt(4) == 0
            ? new TableRevision(current.id(), current.revision() + 1)
            : pick(outdated);
    ReadKey at = new ReadKey(old.table(), Spaces.ITEMS, address(model.table(old.table())).key());
    Entry entry = new Entry(at.key(), WriteId.fresh(), value(at));
    List<TableRevision> planned =
        tables.stream().map(id -> id.equals(old.table()) ? old : model.table(id).at()).toList();
    Change.Kind kind = pick(List.of(Change.Kind.values()));
    List<Change> changes =
        tables.stream()
            .map(
                id ->
                    new Change(
                        id,
                        Spaces.ITEMS,
                        at.key(),
                        Expectation.unchanged(model.space(id, Spaces.ITEMS).get(at.key())),
                        kind,
                        kind == Change.Kind.PUT ? entry.value() : null,
                        false))
            .toList();
    CommitOutcome outcome =
        Commits.commit(
            anyStorage(), new Batch(WriteId.fresh(), planned, changes), Model.deadline());
    require(
        "DDB-5/model-stale",
        "a batch with any other than the current revision is Stale",
        outcome instanceof CommitOutcome.Stale,
        () -> outcome);
    List<ReadKey> keys =
        tables.stream().map(id -> new ReadKey(id, Spaces.ITEMS, at.key())).toList();
    Map<String, Runnable> calls =
        Map.of(
            "read", () -> Stages.await(anyStorage().read(planned, keys, true, Model.deadline())),
            "readEach",
                () -> Stages.await(anyStorage().readEach(planned, keys, true, Model.deadline())),
            "range", () -> Facts.scan(anyStorage(), old, Spaces.ITEMS),
            "load", () -> anyStorage().load(old, Spaces.ITEMS, List.of(entry), Model.deadline()),
            "loadItems",
                () ->
                    anyStorage()
                        .loadItems(old, List.of(new LoadedItem(entry, Map.of())), Model.deadline()),
            "measure", () -> anyStorage().measure(old, Spaces.ITEMS, Model.deadline()),
            "alter",
                () ->
                    anyStorage()
                        .alter(
                            old.table(),
                            old.revision(),
                            text("late"),
                            Spaces.FIXED,
                            Model.deadline()),
            "delete", () -> anyStorage().delete(old, Model.deadline()).ifPresent(deleting -> {}));
    calls.forEach(
        (name, call) ->
            ContractAssertions.requireThrows(
                "DDB-5/model-stale",
                name + " rejects any other than the current revision",
                StaleRevisionException.class,
                call));
  }

  /** Returns a random key in a space of the table, other than the TTL space and the queues. */
  private ReadKey address(StoredTable table) {
    List<Integer> spaces =
        table.spaces().stream()
            .filter(space -> Spaces.isIndex(space) || !Spaces.isDerived(space))
            .sorted()
            .toList();
    return new ReadKey(
        table.id(),
        random.nextBoolean() ? Spaces.ITEMS : pick(spaces),
        new EntryKey(pick(PARTITIONS), pick(SORTS)));
  }

  private @Nullable Entry expected(ReadKey at) {
    return model.space(at.table(), at.space()).get(at.key());
  }

  private Bytes value(ReadKey at) {
    Bytes content = bytes(random.nextInt(100) == 0 ? 70_000 : random.nextInt(20));
    return hasHeaders(at.space()) ? Model.value(at.key(), content) : content;
  }

  /** Returns whether values start with a header, which holds the hash that segments select by. */
  private static boolean hasHeaders(int space) {
    return space == Spaces.ITEMS || Spaces.isIndex(space);
  }

  private Bytes bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
