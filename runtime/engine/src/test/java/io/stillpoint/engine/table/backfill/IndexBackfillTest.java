package io.stillpoint.engine.table.backfill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.testing.DeterministicScheduler;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.Stages;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Backfills and drops indexes on SQLite while writers change items, with a seed choosing the order
 * of backend calls. Each index must end up matching the items. Negative controls remove parts of
 * the protocol and must fail. Replay a run with {@code -Dstillpoint.seed=N}.
 */
@Tag("properties")
@Tag("DDB-5")
@Tag("ci")
class IndexBackfillTest {
  private static final int RUNS = 100 * Integer.getInteger("stillpoint.rounds", 1);

  /** A control stops at its first mismatch, which can take more than a hundred runs. */
  private static final int MAX_CONTROL_RUNS = 3_000;

  private static final int WRITERS = 3;
  private static final int WRITES = 10;
  private static final int KEYS = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final KeySchema BASE =
      new KeySchema(new KeyAttribute("id", AttributeValue.Type.S), null);
  private static final KeySchema BY_COLOR =
      new KeySchema(new KeyAttribute("color", AttributeValue.Type.S), null);

  private static TestBackend sqlite;

  @BeforeAll
  static void open() {
    sqlite = TestBackend.inMemory();
  }

  @AfterAll
  static void close() {
    sqlite.close();
  }

  @Test
  void indexMatchesItemsInEveryInterleaving() {
    for (long seed : seeds(RUNS)) {
      assertEquals("", new Run(seed, UnaryOperator.identity()).difference(), "seed " + seed);
    }
  }

  @Test
  void detectsBackfillWithoutItemCheck() {
    assertBroken(batch ->
        new Batch(
            batch.writeId(),
            batch.tables(),
            batch.changes().stream()
                .filter(change -> change.kind() != Change.Kind.CHECK)
                .toList()));
  }

  @Test
  @Tag("slow")
  void detectsBackendWithoutRevisionFence() {
    assertBroken(null);
  }

  private static void assertBroken(UnaryOperator<Batch> sabotage) {
    for (long seed : seeds(MAX_CONTROL_RUNS)) {
      if (!new Run(seed, sabotage).difference().isEmpty()) {
        return;
      }
    }
    assertTrue(Long.getLong("stillpoint.seed") != null, "the negative control found no mismatch");
  }

  private static List<Long> seeds(int runs) {
    Long one = Long.getLong("stillpoint.seed");
    if (one != null) {
      return List.of(one);
    }
    long first = System.nanoTime() & 0xFFFFFF;
    System.out.println("IndexBackfillTest: seeds from " + first);
    List<Long> seeds = new ArrayList<>();
    for (int i = 0; i < runs; i++) {
      seeds.add(first + i);
    }
    return seeds;
  }

  /** One interleaving. */
  private static final class Run {
    private final Random random;
    private final DeterministicScheduler turns;
    private final StorageEngine backend = sqlite.storage();
    private final StorageEngine storage;
    private final TestDirectory backends = new TestDirectory(true);
    private final TableId table = TableId.random();

    /**
     * Creates a run.
     *
     * @param sabotage modifies each batch; null disables the revision fence instead
     */
    Run(long seed, UnaryOperator<Batch> sabotage) {
      random = new Random(seed);
      turns = new DeterministicScheduler(new Random(seed));
      storage = interleaved(sabotage == null ? this::atCurrentRevision : sabotage);
      Map<String, Object> properties =
          Map.of(
              BackendProperties.INSTANCE,
              "local",
              // Keeps the calls on the threads that the scheduler controls.
              BackendProperties.NON_BLOCKING,
              true,
              BackendProperties.CONTRACT,
              BackendProperties.CONTRACT_VERSION);
      backends.services().addStorage(storage, properties);
    }

    private Batch atCurrentRevision(Batch batch) {
      StoredTable now = backend.describe(table, deadline()).orElseThrow();
      List<Change> possible =
          batch.changes().stream().filter(change -> now.spaces().contains(change.space())).toList();
      return new Batch(batch.writeId(), List.of(now.at()), possible);
    }

    /** Wraps the backend so that each call waits for its thread's turn. */
    private StorageEngine interleaved(UnaryOperator<Batch> sabotage) {
      return (StorageEngine)
          Proxy.newProxyInstance(
              StorageEngine.class.getClassLoader(),
              new Class<?>[] {StorageEngine.class},
              (proxy, method, arguments) -> {
                if (!readsWatermark(method.getName(), arguments)) {
                  turns.next();
                }
                if (method.getName().equals("commit")) {
                  arguments[0] = sabotage.apply((Batch) arguments[0]);
                }
                try {
                  return method.invoke(backend, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }

    /**
     * With a turn for each watermark, a write would almost never span a whole step of the backfill.
     */
    private static boolean readsWatermark(String method, Object[] arguments) {
      return method.equals("read")
          && ((ReadKey) ((List<?>) arguments[1]).get(0)).space() == Spaces.WATERMARKS;
    }

    /** Executes the run and describes any index mismatch. Returns an empty string on success. */
    String difference() {
      TableDefinition empty =
          new TableDefinition(
              table,
              "000000000000",
              "Things-" + table,
              TableStatus.ACTIVE,
              Instant.EPOCH,
              BASE,
              TableDefinition.PAY_PER_REQUEST,
              Throughput.NONE,
              "STANDARD",
              false,
              List.of(),
              Spaces.FIRST_INDEX,
              null);
      backend.create(
          new NewTable(
              table, "000000000000", empty.name(), empty.spaces(), TableDocument.encode(empty)),
          deadline());
      Random fill = new Random(random.nextLong());
      for (int i = 0; i < KEYS; i++) {
        write(fill, backend);
      }
      for (int i = 0; i < WRITERS; i++) {
        Random threadRandom = new Random(random.nextLong());
        turns.add("writer-" + i, () -> writeAll(threadRandom));
      }
      Random threadRandom = new Random(random.nextLong());
      turns.add("builder", () -> buildAndDrop(threadRandom));
      turns.run();
      String difference = compare();
      backend.delete(table, deadline());
      return difference;
    }

    private void writeAll(Random threadRandom) {
      for (int i = 0; i < WRITES; i++) {
        write(threadRandom, storage);
      }
    }

    /** Writes like the engine, but does not retry after a conflict or a stale revision. */
    private void write(Random threadRandom, StorageEngine engine) {
      StoredTable stored = engine.describe(table, deadline()).orElseThrow();
      TableDefinition definition = TableDocument.decode(stored.document());
      Map<String, AttributeValue> item = new LinkedHashMap<>();
      item.put("id", AttributeValue.s("k" + threadRandom.nextInt(KEYS)));
      if (threadRandom.nextInt(4) > 0) {
        item.put("color", AttributeValue.s("c" + threadRandom.nextInt(3)));
      }
      item.put("n", AttributeValue.n(threadRandom.nextInt(1000)));
      EntryKey key = ItemEntry.key(BASE, item);
      Entry old;
      try {
        old =
            Stages.await(
                    engine.read(
                        List.of(stored.at()),
                        List.of(new ReadKey(table, Spaces.ITEMS, key)),
                        true,
                        deadline()))
                .get(0);
      } catch (StaleRevisionException e) {
        return;
      }
      boolean deletes = threadRandom.nextInt(4) == 0;
      WriteId writeId = WriteId.fresh();
      List<Change> changes = new ArrayList<>();
      StoredItem image = deletes ? null : StoredItem.of(item);
      changes.add(
          deletes
              ? Change.delete(table, Spaces.ITEMS, key, Expectation.unchanged(old))
              : Change.put(
                  table, Spaces.ITEMS, key, Expectation.unchanged(old), image.entryValue(key)));
      IndexEntries.changes(
          definition, key, StoredItem.ofNullable(old), image, writeId, changes::add);
      Commits.commit(engine, new Batch(writeId, List.of(stored.at()), changes), deadline());
    }

    private void buildAndDrop(Random threadRandom) {
      build(threadRandom, "first");
      if (threadRandom.nextBoolean()) {
        drop("first");
      }
      build(threadRandom, "second");
    }

    private void build(Random threadRandom, String name) {
      IndexDefinition index =
          change(
                  definition -> {
                    List<IndexDefinition> indexes = new ArrayList<>(definition.indexes());
                    indexes.add(
                        new IndexDefinition(
                            name,
                            IndexDefinition.Kind.GLOBAL,
                            definition.nextSpace(),
                            BY_COLOR,
                            new Projection(Projection.Type.ALL, List.of()),
                            IndexStatus.CREATING,
                            true,
                            Throughput.NONE));
                    return definition.withIndexes(indexes, definition.nextSpace() + 1);
                  })
              .index(name)
              .orElseThrow();
      IndexBackfill.Step step;
      IndexBackfill build = start(threadRandom, index, null);
      do {
        step = build.step(true);
        if (threadRandom.nextInt(3) == 0) {
          // Simulate a server restart.
          build = start(threadRandom, index, build.nextKey());
        }
      } while (step == IndexBackfill.Step.MORE);
      assertEquals(IndexBackfill.Step.COMPLETE, step);
      change(definition -> with(definition, name, IndexStatus.ACTIVE));
    }

    private IndexBackfill start(Random threadRandom, IndexDefinition index, EntryKey from) {
      IndexBackfill backfill =
          new IndexBackfill(
              backends,
              backends.budget(),
              "local",
              table,
              index.space(),
              2 + threadRandom.nextInt(4));
      backfill.resumeAt(from, List.of(), 0);
      return backfill;
    }

    private void drop(String name) {
      change(definition -> with(definition, name, IndexStatus.DELETING));
      change(definition ->
          definition.withIndexes(
              definition.indexes().stream().filter(index -> !index.name().equals(name)).toList(),
              definition.nextSpace()));
    }

    private static TableDefinition with(
        TableDefinition definition, String name, IndexStatus status) {
      return definition.withIndexes(
          definition.indexes().stream()
              .map(index -> index.name().equals(name) ? index.with(status, false) : index)
              .toList(),
          definition.nextSpace());
    }

    private TableDefinition change(UnaryOperator<TableDefinition> change) {
      StoredTable stored = storage.describe(table, deadline()).orElseThrow();
      TableDefinition next = change.apply(TableDocument.decode(stored.document()));
      storage.alter(
          table, stored.revision(), TableDocument.encode(next), next.spaces(), deadline());
      return next;
    }

    private String compare() {
      StoredTable stored = backend.describe(table, deadline()).orElseThrow();
      TableDefinition definition = TableDocument.decode(stored.document());
      StringBuilder difference = new StringBuilder();
      for (IndexDefinition index : definition.indexes()) {
        Map<EntryKey, Bytes> expected = new TreeMap<>();
        for (Entry item : space(stored, Spaces.ITEMS)) {
          Map<String, AttributeValue> attributes = attributes(item);
          EntryKey key = IndexEntries.key(definition, index, item.key(), StoredItem.of(attributes));
          if (key != null) {
            expected.put(
                key,
                IndexEntries.value(
                    definition, index, item.key(), key, StoredItem.of(attributes), item.writeId()));
          }
        }
        Map<EntryKey, Bytes> actual = new TreeMap<>();
        space(stored, index.space()).forEach(entry -> actual.put(entry.key(), entry.value()));
        if (!actual.equals(expected)) {
          difference
              .append(index.name())
              .append(": expected ")
              .append(expected)
              .append(", found ")
              .append(actual)
              .append('\n');
        }
      }
      return difference.toString();
    }

    private List<Entry> space(StoredTable stored, int space) {
      return Stages.await(
              TestDirectory.guard(backend)
                  .range(
                      new RangeRequest(
                          stored.at(),
                          space,
                          new KeyRange.OfSpace(null, null),
                          1000,
                          1 << 20,
                          Fetch.VALUES,
                          true),
                      deadline()))
          .entries();
    }

    private static Map<String, AttributeValue> attributes(Entry item) {
      return CanonicalJson.decodeItem(ItemEntry.jsonBytes(item.value()));
    }

    private static Deadline deadline() {
      return Deadline.after(TIMEOUT);
    }
  }
}
