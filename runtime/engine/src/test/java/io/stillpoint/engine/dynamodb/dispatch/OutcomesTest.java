package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.InstanceFailure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the response to each possible outcome of a backend call. */
@Tag("DDB-12")
class OutcomesTest {
  static final String PUT = "{'TableName':'tab','Item':{'h':{'S':'a'},'v':{'N':'1'}}}";
  static final String DELETE = "{'TableName':'tab','Key':{'h':{'S':'a'}}}";
  static final String ADD =
      "{'TableName':'tab','Key':{'h':{'S':'a'}},'UpdateExpression':'ADD v :o',"
          + "'ExpressionAttributeValues':{':o':{'N':'1'}}}";
  static final String GET = "{'TableName':'tab','Key':{'h':{'S':'a'}}}";

  FaultyStorage storage;
  private Sqlite sqlite;
  Server server;
  StoredTable table;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    storage = new FaultyStorage(sqlite.storage());
    server = new Server(storage);
    table = server.create("tab", false);
    storage.commits.set(0);
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private static CommitOutcome unknown() {
    return new CommitOutcome.Unknown("the connection broke");
  }

  @Test
  void namesEntryLimitOfOversizedTransaction() {
    storage.onCommit =
        (real, batch, deadline) -> {
          batch.requireWithin(1, 1000);
          return Commits.commit(real, batch, deadline);
        };
    String error =
        server.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':" + PUT + "},{'Put':" + PUT.replace("'a'", "'b'") + "}]}");
    assertTrue(
        error.matches("ValidationException: .* limits are 1 entries and 1000 bytes.*"), error);
    assertEquals("{}", server.ok("GetItem", GET));
  }

  @Test
  void succeedsWhenUnknownOutcomeIsProvedApplied() {
    storage.onCommit =
        (real, batch, deadline) -> {
          Commits.commit(real, batch, deadline);
          return unknown();
        };
    for (String[] request : new String[][] {{"PutItem", PUT}, {"UpdateItem", ADD}}) {
      assertEquals(
          200, server.send(request[0], request[1]).status(), "[DDB-12/proved] " + request[0]);
    }
    assertEquals(2, storage.commits.get(), "[DDB-12/sent-once] commits of two writes");
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'2'}}}", server.ok("GetItem", GET));
  }

  /** A database may expose a write that its standbys do not have yet. */
  @Test
  void nonDurableEntryIsNotProof() {
    storage.onCommit =
        (real, batch, deadline) -> {
          Commits.commit(real, batch, deadline);
          return unknown();
        };
    storage.onCheck = (real, batch, deadline) -> unknown();
    for (String[] request : new String[][] {{"PutItem", PUT}, {"UpdateItem", ADD}}) {
      assertEquals(
          500, server.send(request[0], request[1]).status(), "[DDB-12/durable] " + request[0]);
    }
  }

  /** Models a client that retries after a 500. */
  @Test
  @Tag("DDB-4")
  void nonDurableTokenIsNotProof() {
    String put = "{'ClientRequestToken':'x','TransactItems':[{'Put':" + PUT + "}]}";
    server.ok("TransactWriteItems", put);
    server.ok("DeleteItem", DELETE);
    storage.onCheck = (real, batch, deadline) -> unknown();
    assertEquals(
        500, server.send("TransactWriteItems", put).status(), "[DDB-12/durable] sent again");
    AtomicInteger checks = new AtomicInteger();
    storage.onCheck =
        (real, batch, deadline) ->
            checks.getAndIncrement() == 0
                ? new CommitOutcome.Stale(batch.tables().get(0).table(), 2, TableState.LIVE)
                : Commits.commit(real, batch, deadline);
    assertEquals(
        "{}",
        server.ok("TransactWriteItems", put),
        "[DDB-12/durable] sent again while the table is changed");
    assertEquals("{}", server.ok("GetItem", GET), "[DDB-12/sent-once] the put is not repeated");
  }

  /** An earlier attempt at the same delete may be visible but not yet durable. */
  @Test
  void commitsDeleteOfMissingItem() {
    storage.onCommit = (real, batch, deadline) -> unknown();
    String conditional =
        DELETE.replace("}}}", "}},'ConditionExpression':'attribute_not_exists(v)'}");
    assertEquals(500, server.send("DeleteItem", conditional).status(), "[DDB-12/durable] checked");
  }

  @Test
  void entryOfAnotherAttemptIsNotProof() {
    server.ok("PutItem", PUT);
    storage.onCommit = (real, batch, deadline) -> unknown();
    for (String[] request : new String[][] {{"PutItem", PUT}, {"UpdateItem", ADD}}) {
      assertEquals(
          500, server.send(request[0], request[1]).status(), "[DDB-12/own-id] " + request[0]);
    }
  }

  @Test
  void returns500WithoutRetryForUnprovedOutcome() {
    storage.onCommit = (real, batch, deadline) -> unknown();
    for (String[] request : new String[][] {{"PutItem", PUT}, {"UpdateItem", ADD}}) {
      storage.commits.set(0);
      Client.Reply response = server.send(request[0], request[1]);
      assertEquals(500, response.status(), "[DDB-12/no-proof] " + request[0]);
      assertEquals("InternalServerError", response.type());
      assertEquals(1, storage.commits.get(), "[DDB-12/sent-once] commits of " + request[0]);
    }
  }

  @Test
  void absenceDoesNotProveDelete() {
    server.ok("PutItem", PUT);
    storage.onCommit =
        (real, batch, deadline) -> {
          Commits.commit(real, batch, deadline);
          return unknown();
        };
    assertEquals(
        500, server.send("DeleteItem", DELETE).status(), "[DDB-12/absence-is-no-proof] DeleteItem");
  }

  @Test
  void returns500WhenRequestedOldImageIsLost() {
    storage.onCommit =
        (real, batch, deadline) -> {
          Commits.commit(real, batch, deadline);
          return unknown();
        };
    assertEquals(
        500,
        server.send("PutItem", PUT.replace("}}}", "}},'ReturnValues':'ALL_OLD'}")).status(),
        "[DDB-12/old-item] PutItem");
  }

  @Test
  @Tag("DDB-4")
  void tokenProvesDeleteOnlyTransaction() {
    server.ok("PutItem", PUT);
    storage.onCommit =
        (real, batch, deadline) -> {
          Commits.commit(real, batch, deadline);
          return unknown();
        };
    String delete = "{%s'TransactItems':[{'Delete':" + DELETE + "}]}";
    assertEquals(
        "{}", server.ok("TransactWriteItems", delete.formatted("'ClientRequestToken':'x',")));
    assertEquals(500, server.send("TransactWriteItems", delete.formatted("")).status());
  }

  @Test
  void returns503WithoutRetryForTransientOutcome() {
    storage.onCommit = (real, batch, deadline) -> new CommitOutcome.Transient("the disk is full");
    Client.Reply response = server.send("PutItem", PUT);
    assertEquals(503, response.status());
    assertEquals("ServiceUnavailable", response.type());
    assertEquals(
        "The backend instance 'local' is unavailable or busy. See the server log.",
        response.message());
    assertEquals(1, storage.commits.get());
    assertEquals("{}", server.ok("GetItem", GET));
  }

  @Test
  void namesTheCalledInstanceWhateverTheBackendSays() {
    storage.onCommit =
        (real, batch, deadline) -> {
          throw new TransientException("Instance 'db-host-7' of instance 'local' is restarting");
        };
    assertEquals(
        "The backend instance 'local' is unavailable or busy. See the server log.",
        server.send("PutItem", PUT).message());
  }

  @ParameterizedTest
  @ValueSource(strings = {"the disk is full", "Instance 'local': the disk is full"})
  void namesTheInstanceOnceForOperators(String reason) {
    StorageException failure = Commits.notApplied("local", new CommitOutcome.Transient(reason));
    assertEquals("Instance 'local': the disk is full", failure.getMessage());
    // A failure can pass several layers that each know the instance.
    assertEquals(failure.getMessage(), InstanceFailure.attribute("local", failure).getMessage());
  }

  @Test
  @Tag("DDB-11")
  void reportsPersistentConflictAs503OrCancellation() {
    storage.onCommit =
        (real, batch, deadline) ->
            new CommitOutcome.Mismatch(Map.of(0, new CommitOutcome.Current(null)));
    Server shortTimeout = new Server(storage, Duration.ofMillis(400), InstantSource.system());
    shortTimeout.route(table, Server.INSTANCE);
    assertEquals(503, shortTimeout.send("UpdateItem", ADD).status());
    assertTrue(storage.commits.get() > 1, "planned only once");
    assertEquals(
        "TransactionCanceledException: Transaction cancelled, please refer cancellation reasons for"
            + " specific reasons [TransactionConflict, None]",
        shortTimeout.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Update':"
                + ADD
                + "},{'Put':{'TableName':'tab','Item':{'h':{'S':'b'}}}}]}"));
    shortTimeout.close();
  }

  @Test
  @Tag("DDB-5")
  void retriesReadAfterDefinitionChange() {
    server.ok("PutItem", PUT);
    StoredTable unused =
        sqlite
            .storage()
            .alter(
                table.id(),
                table.revision(),
                table.document(),
                table.spaces(),
                Deadline.after(Duration.ofSeconds(10)));
    assertEquals("{'Item':{'h':{'S':'a'},'v':{'N':'1'}}}", server.ok("GetItem", GET));
  }

  @Test
  @Tag("DDB-5")
  void replansWriteAfterDefinitionChange() {
    AtomicBoolean altered = new AtomicBoolean();
    storage.onCommit =
        (real, batch, deadline) -> {
          if (altered.compareAndSet(false, true)) {
            TableDefinition definition = TableDocument.decode(table.document());
            TableDefinition next =
                definition.withIndexes(
                    List.of(
                        Server.index(
                            "byV",
                            IndexDefinition.Kind.GLOBAL,
                            16,
                            Server.n("v"),
                            null,
                            Projection.Type.KEYS_ONLY)),
                    17);
            real.alter(
                table.id(), table.revision(), TableDocument.encode(next), next.spaces(), deadline);
          }
          return Commits.commit(real, batch, deadline);
        };
    server.ok("PutItem", PUT);
    assertEquals(
        "{'Items':[{'h':{'S':'a'},'v':{'N':'1'}}],'Count':1,'ScannedCount':1}",
        server.ok("Scan", "{'TableName':'tab','IndexName':'byV'}"));
  }

  /** Another server has dropped the index whose key type the request violates. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "PutItem {'TableName':'typed','Item':{'h':{'S':'a'},'v':{'S':'x'}}}",
        "UpdateItem {'TableName':'typed','Key':{'h':{'S':'a'}},'UpdateExpression':'SET v = :x',"
            + "'ExpressionAttributeValues':{':x':{'S':'x'}}}",
        "BatchWriteItem {'RequestItems':{'typed':[{'PutRequest':"
            + "{'Item':{'h':{'S':'a'},'v':{'S':'x'}}}}]}}",
        "TransactWriteItems {'TransactItems':[{'Put':"
            + "{'TableName':'typed','Item':{'h':{'S':'a'},'v':{'S':'x'}}}}]}"
      })
  @Tag("DDB-5")
  void reloadsDefinitionBeforeRejectingRequest(String request) {
    StoredTable typed =
        server.create(
            "typed",
            false,
            Server.index(
                "byV", IndexDefinition.Kind.GLOBAL, 16, Server.n("v"), null, Projection.Type.ALL));
    String[] words = request.split(" ", 2);
    String error = server.fails(words[0], words[1]);
    assertTrue(error.contains("ValidationE"), error);
    TableDefinition next = TableDocument.decode(typed.document()).withIndexes(List.of(), 17);
    StoredTable unused =
        sqlite
            .storage()
            .alter(
                typed.id(),
                typed.revision(),
                TableDocument.encode(next),
                next.spaces(),
                Deadline.after(Duration.ofSeconds(10)));
    server.ok(words[0], words[1]);
    assertEquals(
        "{'Item':{'h':{'S':'a'},'v':{'S':'x'}}}",
        server.ok("GetItem", "{'TableName':'typed','Key':{'h':{'S':'a'}}}"));
  }

  /** The definition changes between the commit and the measurement of the item collection. */
  @Test
  @Tag("DDB-5")
  void doesNotRepeatWriteWhenMetricsReadFails() {
    StoredTable local =
        server.create(
            "tab2",
            true,
            Server.index(
                "byV",
                IndexDefinition.Kind.LOCAL,
                16,
                Server.s("h"),
                Server.n("v"),
                Projection.Type.ALL));
    storage.commits.set(0);
    storage.beforeRange =
        (real, deadline) -> {
          storage.beforeRange = (again, later) -> {};
          StoredTable unused =
              real.alter(
                  local.id(),
                  local.revision(),
                  local.document(),
                  local.spaces(),
                  Deadline.after(Duration.ofSeconds(10)));
        };
    server.ok(
        "UpdateItem",
        "{'TableName':'tab2','Key':{'h':{'S':'a'},'r':{'N':'1'}},'UpdateExpression':'ADD n :o',"
            + "'ExpressionAttributeValues':{':o':{'N':'1'}},'ReturnItemCollectionMetrics':'SIZE'}");
    assertEquals(1, storage.commits.get());
    assertEquals(
        "{'Item':{'h':{'S':'a'},'n':{'N':'1'},'r':{'N':'1'}}}",
        server.ok("GetItem", "{'TableName':'tab2','Key':{'h':{'S':'a'},'r':{'N':'1'}}}"));
  }

  @Test
  @Tag("DDB-3")
  void failsReadOfConcurrentlyDeletedTable() {
    storage.beforeRead = real -> real.delete(table.id(), Deadline.after(Duration.ofSeconds(1)));
    Client.Reply response = server.send("GetItem", GET);
    assertFalse(response.status() == 200, response.text());
    assertFalse(response.type().equals("ValidationException"), response.text());
  }

  @Test
  @Tag("DDB-9")
  void returns500WithoutInternalDetails() {
    storage.onCommit =
        (real, batch, deadline) -> {
          throw new IllegalStateException("secret detail");
        };
    Client.Reply response = server.send("PutItem", PUT);
    assertEquals(500, response.status());
    assertEquals("InternalServerError", response.type());
    assertFalse(response.text().contains("secret"), response.text());
    storage.onCommit =
        (real, batch, deadline) -> {
          throw new StackOverflowError();
        };
    assertEquals(500, server.send("PutItem", PUT).status());
    storage.onCommit =
        (real, batch, deadline) -> {
          throw new InternalException("secret: a stored value cannot be read");
        };
    response = server.send("PutItem", PUT);
    assertEquals(500, response.status());
    assertFalse(response.text().contains("secret"), response.text());
  }

  @Test
  @Tag("DDB-9")
  void mapsEveryStorageException() throws ReflectiveOperationException {
    for (Class<?> type : StorageException.class.getPermittedSubclasses()) {
      if (type == StaleRevisionException.class) {
        continue;
      }
      StorageException error =
          (StorageException) type.getConstructor(String.class).newInstance("injected");
      storage.onCommit =
          (real, batch, deadline) -> {
            throw error;
          };
      int status = server.send("PutItem", PUT).status();
      int expected =
          switch (type.getSimpleName()) {
            case "TransientException" -> 503;
            case "OutcomeUnknownException", "InternalException", "SnapshotExpiredException" -> 500;
            default -> 400;
          };
      assertEquals(expected, status, type.getSimpleName());
    }
  }

  @Test
  @Tag("DDB-4")
  void batchReportsOnlyUnappliedWritesAsUnprocessed() {
    StoredTable other = server.create("other", false);
    storage.onCommit =
        (real, batch, deadline) ->
            batch.tables().get(0).table().equals(other.id())
                ? new CommitOutcome.Transient("busy")
                : Commits.commit(real, batch, deadline);
    String both =
        "{'RequestItems':{'tab':[{'PutRequest':{'Item':{'h':{'S':'a'}}}}],"
            + "'other':[{'PutRequest':{'Item':{'h':{'S':'b'}}}},"
            + "{'DeleteRequest':{'Key':{'h':{'S':'c'}}}}]}}";
    assertEquals(
        "{'UnprocessedItems':{'other':[{'PutRequest':{'Item':{'h':{'S':'b'}}}},"
            + "{'DeleteRequest':{'Key':{'h':{'S':'c'}}}}]}}",
        server.ok("BatchWriteItem", both));
    storage.onCommit = (real, batch, deadline) -> new CommitOutcome.Transient("busy");
    assertEquals(503, server.send("BatchWriteItem", both).status());
    storage.onCommit =
        (real, batch, deadline) ->
            batch.tables().get(0).table().equals(other.id())
                ? unknown()
                : Commits.commit(real, batch, deadline);
    assertEquals(500, server.send("BatchWriteItem", both).status());
  }

  @Test
  void stalledBulkheadRejectsAndRecovers() throws Exception {
    Server small = new Server(storage, Duration.ofSeconds(5), InstantSource.system(), 2);
    try {
      small.route(table, Server.INSTANCE);
      CountDownLatch inside = new CountDownLatch(2);
      CountDownLatch leave = new CountDownLatch(1);
      storage.beforeRead =
          real -> {
            inside.countDown();
            await(leave);
          };
      List<CompletableFuture<Integer>> inFlight =
          List.of(
              CompletableFuture.supplyAsync(() -> small.send("GetItem", GET).status()),
              CompletableFuture.supplyAsync(() -> small.send("GetItem", GET).status()));
      await(inside);
      Client.Reply rejected = small.send("GetItem", GET);
      assertEquals(503, rejected.status());
      assertEquals(
          "The backend instance 'local' is overloaded: none of its running requests has finished"
              + " for 2 s. The request was not applied; send it again.",
          rejected.message());
      leave.countDown();
      for (CompletableFuture<Integer> each : inFlight) {
        assertEquals(200, each.get(10, TimeUnit.SECONDS));
      }
      assertEquals(200, small.send("GetItem", GET).status());
      assertEquals(0, small.backends.bulkhead(Server.INSTANCE).inFlight());
    } finally {
      small.close();
    }
  }
}
