package io.stillpoint.engine.table.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what clients are told while an added index is allocated, backfilled and then ACTIVE. */
@Tag("DDB-5")
class IndexBuildPhasesTest {
  private static final Duration DELAY = Duration.ofMinutes(1);
  private static final String IN_USE =
      "ResourceInUseException: Attempt to change a resource which is still in use: ";
  private static final String SHOP = "{'TableName':'Shop'}";
  private static final String INDEX = "{'TableName':'Shop','IndexName':'byG'}";
  private static final String ADD_INDEX =
      "{'TableName':'Shop','AttributeDefinitions':[{'AttributeName':'g','AttributeType':'S'}],"
          + "'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byG','KeySchema':"
          + "[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]}";
  private static final String DELETE_INDEX =
      "{'TableName':'Shop','GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'byG'}}]}";

  private final TestBackend real = TestBackend.inMemory();
  private final AtomicBoolean backfillHeld = new AtomicBoolean(true);
  private final AtomicBoolean loseNextAlterReply = new AtomicBoolean();
  private TestEngine engine;
  private Client client;

  @BeforeEach
  void createTable() {
    TestBackend backend =
        real.around(
                "range",
                (_, call) ->
                    backfillHeld.get()
                        ? CompletableFuture.failedFuture(new TransientException("held"))
                        : call.get())
            .around(
                "alter",
                (_, call) -> {
                  Object stored = call.get();
                  if (loseNextAlterReply.getAndSet(false)) {
                    beginBackfill((StoredTable) stored);
                    throw new OutcomeUnknownException("the connection was lost");
                  }
                  return stored;
                });
    engine = TestEngine.on(backend);
    client = new Client(engine.deployment.startEngine(new SettingsSource(TestEngine.SETTINGS)));
    client.ok(
        "CreateTable",
        "{'TableName':'Shop','AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'}],"
            + "'KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST'}");
    engine.awaitStatus("Shop", "ACTIVE");
    engine.setTransitionDelay(backend.storage(), DELAY);
  }

  /** Makes the transition that another server would make. */
  private void beginBackfill(StoredTable stored) {
    TableDefinition next = TableStateTransitions.next(TableDocument.decode(stored.document()));
    real.storage()
        .alter(
            stored.id(),
            stored.revision(),
            TableDocument.encode(next),
            next.spaces(),
            TestEngine.deadline());
  }

  @AfterEach
  void close() {
    engine.close();
    real.close();
  }

  @Test
  void hidesIndexAndRefusesItsDeletionUntilBackfillBegins() {
    assertContains("'Backfilling':false", client.ok("UpdateTable", ADD_INDEX));
    assertEquals(
        "ValidationException: The table does not have the specified index: byG",
        client.fails("Scan", INDEX));
    assertEquals(
        IN_USE
            + "Index creation is in resource allocation phase. Retry deletion during backfilling"
            + " phase or when the index is active. Table: Shop Index: byG",
        client.fails("UpdateTable", DELETE_INDEX));
    assertIndexIsInUse();

    advanceUntilDescribed("'Backfilling':true");
    assertContains("Cannot read from backfilling", client.fails("Scan", INDEX));
    assertIndexIsInUse();
    assertContains("'IndexStatus':'DELETING'", client.ok("UpdateTable", DELETE_INDEX));
    assertContains("Cannot delete table while indexes", client.fails("DeleteTable", SHOP));
  }

  private void assertIndexIsInUse() {
    assertEquals(
        IN_USE + "Index is being created.  Table: Shop Index: byG",
        client.fails("UpdateTable", ADD_INDEX));
    assertEquals(
        IN_USE + "Cannot delete table while indexes are being created, updated, or deleted.",
        client.fails("DeleteTable", SHOP));
  }

  @Test
  void storesMistypedKeyUntilIndexIsActiveAndThenRequiresItsRepair() {
    client.ok("UpdateTable", ADD_INDEX);
    client.ok("PutItem", put("early", "{'N':'1'}"));
    client.ok("PutItem", put("spoiled", "{'S':'x'}"));
    advanceUntilDescribed("'Backfilling':true");
    client.ok("UpdateItem", set("spoiled", "g", "{'N':'2'}"));
    client.ok("UpdateItem", set("early", "note", "{'N':'3'}"));
    backfillHeld.set(false);
    advanceUntilDescribed("'IndexStatus':'ACTIVE'");

    assertContains("'Count':2", client.ok("Scan", SHOP));
    assertContains("'Count':0", client.ok("Scan", INDEX));
    assertContains("Type mismatch", client.fails("PutItem", put("late", "{'N':'4'}")));
    assertEquals(
        "ValidationException: The update expression attempted to update the secondary index key to"
            + " unsupported type",
        client.fails("UpdateItem", set("early", "note", "{'N':'5'}")));
    client.ok("UpdateItem", set("early", "g", "{'S':'x'}"));
    client.ok(
        "UpdateItem",
        "{'TableName':'Shop','Key':{'k':{'S':'spoiled'}},'UpdateExpression':'REMOVE g'}");
    assertContains("'Count':1", client.ok("Scan", INDEX));
  }

  @Test
  void keepsVectorIndexCreatingForAWhileAfterTableIsActive() {
    backfillHeld.set(false);
    long began = engine.clock.nanoTime();
    client.ok(
        "UpdateTable",
        "{'TableName':'Shop','VectorIndexUpdates':[{'Create':{'IndexName':'near','Dimensions':2,"
            + "'VectorAttribute':{'AttributeName':'v'},'DistanceFunction':'COSINE',"
            + "'Projection':{'ProjectionType':'ALL'}}}]}");
    advanceUntilDescribed("'IndexStatus':'ACTIVE'");
    assertTrue(engine.clock.nanoTime() - began >= DELAY.multipliedBy(25).toNanos());
  }

  /** The poller repeats the request, and must not wait for the index that the request has added. */
  @Test
  void finishesUpdateWithLostReplyWhileItsIndexIsBackfilled() {
    loseNextAlterReply.set(true);
    client.ok("UpdateTable", ADD_INDEX);
    advanceUntilDescribed("'Backfilling':true");
  }

  private void advanceUntilDescribed(String part) {
    engine.clock.advanceUntil(
        "Shop has " + part, DELAY, () -> client.ok("DescribeTable", SHOP).contains(part));
  }

  private static String put(String key, String g) {
    return "{'TableName':'Shop','Item':{'k':{'S':'%s'},'g':%s}}".formatted(key, g);
  }

  private static String set(String key, String attribute, String value) {
    return "{'TableName':'Shop','Key':{'k':{'S':'%s'}},'UpdateExpression':'SET %s = :v','ExpressionAttributeValues':{':v':%s}}"
        .formatted(key, attribute, value);
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), part + " in " + text);
  }
}
