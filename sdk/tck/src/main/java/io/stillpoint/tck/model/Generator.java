package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.present;
import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Scenario.Amount;
import io.stillpoint.tck.model.Scenario.Detour;
import io.stillpoint.tck.model.Scenario.Event;
import io.stillpoint.tck.model.Scenario.Reader;
import io.stillpoint.tck.model.Scenario.Snapshots;
import io.stillpoint.tck.model.Scenario.Write;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Runs {@linkplain Scenario scenarios} on data of one {@link Shape}, and compares every answer with
 * the {@link Model}.
 *
 * <p>Suppose that a backend serves a Query's second page from the first page's view. That shows
 * only if a write changes the second page, and no other read comes between the two. Random calls
 * seldom do that, so each scenario aims its write at what a reader is about to see.
 *
 * <p>All reads go to one instance, so that whatever it keeps between calls is used. If instances
 * may overlap, each write goes to either of two.
 */
public final class Generator {
  private static final List<Integer> SEGMENT_TOTALS = List.of(2, 3, 4, 5, 7, 256, 1_000_000);

  /** How many pages are read between later writes. A backend may read ahead after several. */
  private static final List<Integer> UNDISTURBED_PAGES = List.of(0, 9);

  /** The open instances of the backend. */
  public interface Instances {
    List<BackendUnderTest.Instance> all();

    /** Closes and reopens the first instance. */
    void reopen() throws IOException;
  }

  private final Trail trail = new Trail();
  private final Shape shape;
  private final long seed;
  private final BackendUnderTest backend;
  private final Instances instances;
  private final Random random;
  private final Choices choices;
  private final Model model;
  private final Population population;
  private final Tables tables;
  private final CheckedReads reads;
  private final Writes writes;
  private final Rejections rejections;
  private final Deque<Scenario> pending;
  private int writerNumber;

  /** Creates the tables. The same shape and seed give the same calls, apart from their IDs. */
  public Generator(Shape shape, long seed, BackendUnderTest backend, Instances instances) {
    this.shape = shape;
    this.seed = seed;
    this.backend = backend;
    this.instances = instances;
    random = new Random(seed);
    choices = new Choices(random);
    pending = new ArrayDeque<>(Scenario.everyValue(random));
    model = new Model(this::writer);
    population = new Population(shape, backend, reader().limits(), random);
    tables = new Tables(model, choices);
    reads = new CheckedReads(model, this::reader, backend.partitionOrder(), trail);
    writes = new Writes(model, this::writer, tables, population, choices, trail);
    rejections = new Rejections(model, this::writer, choices, trail);
  }

  private StorageEngine reader() {
    return instances.all().get(0).storage();
  }

  private StorageEngine writer() {
    return instances.all().get(writerNumber).storage();
  }

  /** Returns how many scenarios try every value, and then every pair of values several times. */
  public static int scenariosFor(int timesEveryPair) {
    return Scenario.ORDER + timesEveryPair * Scenario.ORDER * Scenario.ORDER;
  }

  /** Runs the next scenarios. Each time through the pairs, they try other triples. */
  public void runScenarios(int count) {
    for (int i = 0; i < count; i++) {
      if (pending.isEmpty()) {
        pending.addAll(Scenario.everyPair(random));
      }
      Scenario scenario = pending.remove();
      try {
        run(scenario);
      } catch (AssertionError | RuntimeException | IOException e) {
        throw explain(e, scenario.toString());
      }
    }
  }

  /** Compares all spaces of all tables with the model. */
  public void compareEverything() {
    try {
      Map<String, String> expected = model.facts();
      Map<String, String> actual = Facts.read(reader());
      require(
          "DDB-4/model-state",
          "the database holds what the model holds",
          actual.equals(expected),
          () -> Facts.difference(expected, actual));
    } catch (AssertionError | RuntimeException e) {
      throw explain(e, "the final comparison");
    }
  }

  private void run(Scenario scenario) throws IOException {
    int space = space(scenario);
    chooseWriter();
    writes.refill(space);
    Pager pager = new Pager(model, reads, scenario, tables.main(), space, range(scenario.reader()));
    pager.takeDetour(
        choices.pick(tables.neighbors()), space == Spaces.ITEMS ? tables.index() : Spaces.ITEMS);
    pager.rewind();

    List<EntryKey> targets = aim(pager, scenario.amount(), space);
    if (scenario.write() == Write.INSERT || (scenario.write() == Write.LOAD && choices.flip())) {
      writes.delete(space, targets);
    }
    List<Change> changes = writes.plan(scenario.write(), space, targets);
    List<ReadKey> written = changes.stream().map(Writes::address).toList();
    rejections.staleWrite(scenario.write(), changes);
    rejections.mismatchAtEnd(changes);
    settle(scenario.event());
    readByKey(written);

    try (OpenSnapshots snapshots = snapshots(scenario.snapshots(), space)) {
      snapshots.beforeWrite();
      pager.next();
      writes.apply(scenario.write(), changes);
      settle(scenario.event());
      pager.next();
      readByKey(written);
      snapshots.afterWrite();
      // What a rejected batch leaves behind would be written by the next, which has other keys.
      rejections.mismatchAnywhere(writes.plan(Write.OVERWRITE, space, targets));
      pager.repeatEventually();
      disturbLaterPages(pager, space);
      interrupt(scenario.event(), pager, snapshots);
      if (model.table(tables.main()).spaces().contains(space)) {
        pager.finish();
        readByKey(Population.sample(written, 100));
      }
      snapshots.finish();
    }
    reads.pages(tables.main(), Spaces.ITEMS, CheckedReads.EVERYTHING, 10_000);
    reads.pages(tables.main(), tables.index(), CheckedReads.EVERYTHING, 10_000);
  }

  private AssertionError explain(Throwable failure, String where) {
    return new AssertionError(
        "%s%n  With shape %s, in %s%n  Repeat with -Dstillpoint.seed=%d -Dstillpoint.tck.busy=%b. Last steps:%s"
            .formatted(
                failure instanceof AssertionError ? failure.getMessage() : failure,
                shape,
                where,
                seed,
                Contracts.isBusy(),
                trail),
        failure);
  }

  private void chooseWriter() {
    writerNumber = choices.below(instances.all().size());
    String step = "write through " + (writerNumber == 0 ? "the reading" : "a second") + " instance";
    trail.add(() -> step);
  }

  private int space(Scenario scenario) {
    return switch (scenario.reader()) {
      case FORWARD_QUERY, BACKWARD_QUERY, SCAN, SEGMENT -> Spaces.ITEMS;
      // The neighbors have only the first index.
      case INDEX_QUERY, INDEX_SCAN ->
          scenario.detour() == Detour.OTHER_TABLE ? Spaces.FIRST_INDEX : tables.index();
      // A backend in token order may scan the other spaces in any order.
      case OTHER_SCAN ->
          CheckedReads.isKeyOrder(backend.partitionOrder())
              ? choices.pick(Tables.OTHER_SPACES)
              : Spaces.ITEMS;
    };
  }

  private KeyRange range(Reader reader) {
    Bytes partition = population.sharedPartition();
    return switch (reader) {
      case FORWARD_QUERY, BACKWARD_QUERY -> {
        // This bound excludes no key, but a bounded range may take another code path.
        Bytes end = choices.flip() ? null : Bytes.wrap(HexFormat.of().parseHex("ff".repeat(8)));
        yield new KeyRange.OfPartition(
            partition, new SortRange(Bytes.EMPTY, end), reader == Reader.BACKWARD_QUERY);
      }
      case SCAN, OTHER_SCAN -> CheckedReads.EVERYTHING;
      case SEGMENT ->
          new KeyRange.OfSpace(null, Boundaries.segmentOf(partition, choices.pick(SEGMENT_TOTALS)));
      case INDEX_QUERY -> range(choices.flip() ? Reader.FORWARD_QUERY : Reader.BACKWARD_QUERY);
      case INDEX_SCAN -> range(choices.flip() ? Reader.SCAN : Reader.SEGMENT);
    };
  }

  /** Returns the keys to write, beginning with the first of the second page. */
  private List<EntryKey> aim(Pager pager, Amount amount, int space) {
    List<Entry> range = pager.remaining();
    int firstPage = Page.of(range, pager.request()).entries().size();
    int count =
        switch (amount) {
          case ONE -> 1;
          case FEW -> 2 + choices.below(7);
          case ALL -> Integer.MAX_VALUE;
        };
    List<EntryKey> others = new ArrayList<>(population.keys());
    Collections.shuffle(others, random);
    return Stream.concat(Stream.of(range.get(firstPage).key()), others.stream())
        .distinct()
        .limit(Math.min(count, population.batchCapacity() / (space == Spaces.ITEMS ? 1 : 2)))
        .toList();
  }

  /** Also reads the last key alone, because a cache may serve only such reads. */
  private void readByKey(List<ReadKey> keys) {
    reads.keys(keys.subList(keys.size() - 1, keys.size()));
    if (keys.size() > 1) {
      reads.keys(keys);
    }
  }

  private OpenSnapshots snapshots(Snapshots use, int space) {
    int permits = backend.snapshotBehavior().supported() ? reader().limits().permits() : 0;
    return new OpenSnapshots(
        use,
        permits,
        () -> {
          boolean anyOrder = choices.flip();
          trail.add(() -> "open a snapshot for " + (anyOrder ? "itemsInAnyOrder" : "items"));
          SnapshotEngine engine = present(instances.all().get(0).snapshots(), "a snapshot engine");
          return new CheckedSnapshot(engine, model, tables.main(), space, anyOrder);
        });
  }

  /** Shrinks the first entry of later pages. Then deletes it, and asks for the same page again. */
  private void disturbLaterPages(Pager pager, int space) {
    for (int pages : UNDISTURBED_PAGES) {
      for (int i = 0; i < pages && pager.hasSeveralPages(); i++) {
        pager.next();
      }
      List<Entry> remaining = pager.remaining();
      if (!remaining.isEmpty()) {
        EntryKey next = remaining.get(0).key();
        chooseWriter();
        writes.shrink(space, next);
        reads.page(pager.request());
        writes.delete(space, List.of(next));
        pager.next();
      }
    }
  }

  /** Moves the writes so far out of the database's memory, if the scenario is about that. */
  private void settle(Event event) throws IOException {
    if (event == Event.FLUSH || event == Event.COMPACT) {
      trail.add(() -> "flush");
      writer().flush(Model.deadline());
    }
    if (event == Event.COMPACT && backend.compact(instances.all().get(writerNumber))) {
      trail.add(() -> "compact");
    }
  }

  /** Makes the event happen between a first page and a second. */
  private void interrupt(Event event, Pager pager, OpenSnapshots snapshots) throws IOException {
    pager.rewind();
    pager.next();
    RangeRequest second = pager.request();
    trail.add(event::name);
    switch (event) {
      case NONE -> {}
      case FLUSH, COMPACT -> settle(event);
      case ALTER -> tables.alter();
      case REPLACE_INDEX -> {
        snapshots.beforeDrop(backend.snapshotBehavior().onIndexDrop());
        tables.replaceIndex();
      }
      case RECREATE_TABLE -> {
        snapshots.beforeDrop(backend.snapshotBehavior().onDelete());
        tables.recreate(snapshots::finish);
      }
      case REOPEN -> {
        if (backend.isDurable()) {
          snapshots.finish();
          instances.reopen();
        }
      }
    }
    if (!second.table().equals(model.table(tables.main()).at())) {
      rejections.stalePage(reader(), second);
      chooseWriter();
      rejections.formerRevision(second.table(), choices.pick(population.keys()));
    }
  }
}
