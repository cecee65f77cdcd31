package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.Stages;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding and deleting indexes with UpdateTable, on a SQLite file and across a restart. */
@Tag("DDB-5")
class IndexLifecycleTest {
  private static final int ITEMS = 500;

  @TempDir Path folder;
  private TestBackend backend;

  @BeforeEach
  void open() {
    backend = TestBackend.inFile(folder.resolve("local.db"));
  }

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  /** Wraps the backend so that range reads wait for a latch. */
  private StorageEngine blockingScans(CountDownLatch reached, CountDownLatch proceed) {
    StorageEngine real = backend.storage();
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("range")) {
                reached.countDown();
                await(proceed);
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void respondsBeforeBackfillAndResumesAfterRestart() throws InterruptedException {
    CountDownLatch scanning = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    try (TestEngine engine =
        TestEngine.on(blockingScans(scanning, proceed), backend.coordination(), step -> {})) {
      engine.create(table());
      engine.awaitStatus("Things", "ACTIVE");
      for (int i = 0; i < ITEMS; i++) {
        put(engine, i, i % 7);
      }
      Json.Obj updated = (Json.Obj) engine.update(createIndex("byColor")).get("TableDescription");
      assertEquals("UPDATING", TestEngine.text(updated, "TableStatus"));
      assertEquals("CREATING", TestEngine.text(index(updated, "byColor"), "IndexStatus"));
      assertTrue(scanning.await(20, TimeUnit.SECONDS), "waited for the backfill to begin");

      Json.Obj table = engine.describe("Things");
      assertEquals("ACTIVE", TestEngine.text(table, "TableStatus"));
      assertEquals("CREATING", TestEngine.text(index(table, "byColor"), "IndexStatus"));
      assertEquals(Json.Bool.TRUE, index(table, "byColor").get("Backfilling"));
      ServiceException second =
          assertThrows(ServiceException.class, () -> engine.update(createIndex("another")));
      assertEquals(ErrorType.LIMIT_EXCEEDED, second.type());
      // Writes during the backfill maintain the index.
      put(engine, 1, 100);
      put(engine, ITEMS, 100);
    } finally {
      // The engine has stopped, so the released scan has no effect.
      proceed.countDown();
    }
    backend.close();
    backend = TestBackend.inFile(folder.resolve("local.db"));
    try (TestEngine engine = TestEngine.on(backend)) {
      await(
          "the index is ACTIVE",
          () ->
              "ACTIVE"
                  .equals(
                      TestEngine.text(index(engine.describe("Things"), "byColor"), "IndexStatus")));
      assertNull(index(engine.describe("Things"), "byColor").get("Backfilling"));
      assertEquals(ITEMS + 1, space(engine, Spaces.FIRST_INDEX).size());
      TreeSet<EntryKey> items = new TreeSet<>();
      space(engine, Spaces.ITEMS).forEach(item -> items.add(item.key()));
      TreeSet<EntryKey> indexed = new TreeSet<>();
      space(engine, Spaces.FIRST_INDEX)
          .forEach(entry -> indexed.add(IndexEntry.read(entry.value()).baseKey()));
      assertEquals(items, indexed);

      dropAndRecreate(engine);
    }
  }

  @Test
  @Tag("COORD-5")
  void takesOverBackfillFromStalledServer() throws InterruptedException {
    CountDownLatch scanning = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    try (TestEngine frozen = new TestEngine(step -> {}, Duration.ofMillis(300));
        TestEngine next = new TestEngine(step -> {}, BackfillJobs.LEASE)) {
      frozen.serve(blockingScans(scanning, proceed), backend.coordination());
      frozen.create(table());
      frozen.awaitStatus("Things", "ACTIVE");
      for (int i = 0; i < 20; i++) {
        put(frozen, i, i % 7);
      }
      frozen.update(createIndex("byColor"));
      assertTrue(scanning.await(20, TimeUnit.SECONDS), "waited for the backfill to begin");
      assertEquals(List.of("BACKFILLING"), states(frozen));

      next.serve(backend.storage(), backend.coordination());
      await(
          "the index is ACTIVE",
          () -> {
            next.deployment.get(BackfillJobs.class).wake();
            return "ACTIVE"
                .equals(TestEngine.text(index(next.describe("Things"), "byColor"), "IndexStatus"));
          });
      await("the backfill has ended", () -> states(next).isEmpty());
      Job done = job(next);
      long revision = open(next).revision();
      assertEquals(Job.State.DONE, done.state());
      assertEquals(2, done.generation());

      proceed.countDown();
      await(
          "the stalled server has dropped the job",
          () -> frozen.deployment.get(BackfillJobs.class).isIdle());
      assertEquals(done, job(next));
      assertEquals(revision, open(next).revision());
      assertEquals(20, space(next, Spaces.FIRST_INDEX).size());
    } finally {
      proceed.countDown();
    }
  }

  private static List<String> states(TestEngine engine) {
    return engine.deployment.get(BackfillJobs.class).unfinished().stream()
        .map(job -> job.state().name())
        .toList();
  }

  private Job job(TestEngine engine) {
    return backend
        .coordination()
        .jobs()
        .find(open(engine).id() + "/" + Spaces.FIRST_INDEX + "/1", TestEngine.deadline())
        .orElseThrow();
  }

  private static void dropAndRecreate(TestEngine engine) {
    ServiceException twice =
        assertThrows(ServiceException.class, () -> engine.update(createIndex("byColor")));
    assertEquals("Attempting to create an index which already exists", twice.getMessage());
    ServiceException missing =
        assertThrows(ServiceException.class, () -> engine.update(deleteIndex("missing")));
    assertEquals(ErrorType.RESOURCE_NOT_FOUND, missing.type());

    Json.Obj dropping = (Json.Obj) engine.update(deleteIndex("byColor")).get("TableDescription");
    assertEquals("DELETING", TestEngine.text(index(dropping, "byColor"), "IndexStatus"));
    await(
        "the index is gone", () -> engine.describe("Things").get("GlobalSecondaryIndexes") == null);
    TableHandle table = open(engine);
    assertEquals(Spaces.FIXED, table.definition().spaces());

    engine.awaitStatus("Things", "ACTIVE");
    engine.update(createIndex("byColor"));
    await(
        "the index is ACTIVE again",
        () ->
            "ACTIVE"
                .equals(
                    TestEngine.text(index(engine.describe("Things"), "byColor"), "IndexStatus")));
    int space = open(engine).definition().index("byColor").orElseThrow().space();
    assertNotEquals(Spaces.FIRST_INDEX, space, "space numbers are never reused");
    assertEquals(ITEMS + 1, space(engine, space).size());
    Json.Obj described = index(engine.describe("Things"), "byColor");
    assertNotEquals(null, described.get("ItemCount"));
  }

  private static TableHandle open(TestEngine engine) {
    return engine.tables.latest("Things", TestEngine.context());
  }

  private static List<Entry> space(TestEngine engine, int space) {
    TableHandle table = open(engine);
    List<Entry> entries = new ArrayList<>();
    try (var lease = engine.backends.lease("local")) {
      EntryKey from = null;
      boolean more = true;
      while (more) {
        var page =
            Stages.await(
                lease
                    .service()
                    .range(
                        new RangeRequest(
                            table.at(),
                            space,
                            new KeyRange.OfSpace(from, null),
                            100,
                            1 << 20,
                            Fetch.VALUES,
                            true),
                        TestEngine.deadline()));
        entries.addAll(page.entries());
        more = page.more();
        from = entries.isEmpty() ? null : entries.get(entries.size() - 1).key().next();
      }
    }
    entries.forEach(entry -> EntryHeader.read(entry.value()));
    return entries;
  }

  /** Puts an item as the engine does. */
  private static void put(TestEngine engine, int id, int color) {
    Map<String, AttributeValue> item =
        Map.of("id", AttributeValue.s("id-" + id), "color", AttributeValue.s("c" + color));
    StoredItem image = StoredItem.of(item);
    TableHandle table = open(engine);
    EntryKey key = ItemEntry.key(table.definition().key(), item);
    try (var lease = engine.backends.lease("local")) {
      Entry old =
          Stages.await(
                  lease
                      .service()
                      .read(
                          List.of(table.at()),
                          List.of(new ReadKey(table.id(), Spaces.ITEMS, key)),
                          true,
                          TestEngine.deadline()))
              .get(0);
      WriteId writeId = WriteId.fresh();
      List<Change> changes = new ArrayList<>();
      changes.add(
          Change.put(
              table.id(), Spaces.ITEMS, key, Expectation.unchanged(old), image.entryValue(key)));
      IndexEntries.changes(
          table.definition(), key, StoredItem.ofNullable(old), image, writeId, changes::add);
      CommitOutcome outcome =
          Commits.commit(
              lease.service(),
              new Batch(writeId, List.of(table.at()), changes),
              TestEngine.deadline());
      assertEquals(CommitOutcome.Applied.WITHOUT_OLD, outcome);
    }
  }

  private static Json.Obj index(Json.Obj table, String name) {
    if (table.get("GlobalSecondaryIndexes") instanceof Json.Arr indexes) {
      for (Json index : indexes.elements()) {
        if (name.equals(TestEngine.text((Json.Obj) index, "IndexName"))) {
          return (Json.Obj) index;
        }
      }
    }
    throw new AssertionError("no index " + name + " in " + table);
  }

  private static String table() {
    return json(
        "{'TableName':'Things','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':"
            + "[{'AttributeName':'id','AttributeType':'S'}],"
            + "'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}]}");
  }

  private static String createIndex(String name) {
    return json(
        "{'TableName':'Things','AttributeDefinitions':[{'AttributeName':'color',"
            + "'AttributeType':'S'}],'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'"
            + name
            + "','KeySchema':[{'AttributeName':'color','KeyType':'HASH'}],"
            + "'Projection':{'ProjectionType':'ALL'}}}]}");
  }

  private static String deleteIndex(String name) {
    return json(
        "{'TableName':'Things','GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'"
            + name
            + "'}}]}");
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
