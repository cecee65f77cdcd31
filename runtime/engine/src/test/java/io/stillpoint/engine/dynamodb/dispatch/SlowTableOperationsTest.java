package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.table.lifecycle.PollerAdmin;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests table operations that take their instance longer than a request may last. */
@Tag("DDB-1")
@Tag("ci")
class SlowTableOperationsTest {
  private static final String ADD_INDEX =
      "{'TableName':'FarUpdated','AttributeDefinitions':[{'AttributeName':'g','AttributeType':'S'}],"
          + "'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byG','KeySchema':"
          + "[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]}";
  private static final String ENABLE_TTL =
      "{'TableName':'FarExpiring','TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}}";

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();

  /** Runs before each call that creates, alters or deletes a table on 'far'. */
  private volatile Consumer<Deadline> beforeChange = deadline -> {};

  private volatile boolean stalled = true;

  @AfterEach
  void closeBackends() {
    home.close();
    far.close();
  }

  private ApiServer server() {
    return new ApiServer(
        home,
        home.coordination(),
        ApiServer.intercept(
            StorageEngine.class,
            far.storage(),
            (method, arguments) -> {
              if (Set.of("create", "alter", "delete").contains(method)) {
                beforeChange.accept((Deadline) arguments[arguments.length - 1]);
              }
            }));
  }

  /** Lets a change succeed only after the stall, and only if it has more time than a request. */
  private void needSixSeconds(Deadline deadline) {
    boolean enough = deadline.remainingNanos() > Duration.ofSeconds(6).toNanos();
    while (stalled || !enough) {
      if (deadline.hasPassed()) {
        throw new TransientException("timed out");
      }
      Wait.pause(Duration.ofMillis(1));
    }
  }

  private static void assertContains(String text, String... parts) {
    Stream.of(parts).forEach(part -> assertTrue(text.contains(part), part + " in " + text));
  }

  @Test
  void acceptsSlowOperationsAndShowsThemOnEveryServer() {
    try (ApiServer one = server();
        ApiServer other = server()) {
      List<String> existing = List.of("FarUpdated", "FarExpiring", "FarDeleted");
      existing.forEach(one::create);
      existing.forEach(one::awaitActive);
      beforeChange = this::needSixSeconds;
      List<CompletableFuture<String>> responses =
          Stream.<Supplier<String>>of(
                  () -> one.create("FarCreated"),
                  () -> one.client.ok("UpdateTable", ADD_INDEX),
                  () -> one.client.ok("UpdateTimeToLive", ENABLE_TTL),
                  () -> one.client.ok("DeleteTable", "{'TableName':'FarDeleted'}"))
              .map(call -> CompletableFuture.supplyAsync(call, task -> new Thread(task).start()))
              .toList();
      assertContains(responses.get(0).join(), "'TableStatus':'CREATING'");
      assertContains(responses.get(1).join(), "'TableStatus':'UPDATING'", "byG");
      assertContains(responses.get(2).join(), "'Enabled':true");
      assertContains(responses.get(3).join(), "'TableStatus':'DELETING'");
      for (ApiServer server : List.of(one, other)) {
        assertContains(server.describe("FarCreated"), "'TableStatus':'CREATING'");
        assertContains(server.describe("FarUpdated"), "'TableStatus':'UPDATING'", "byG");
        assertContains(server.describe("FarDeleted"), "'TableStatus':'DELETING'");
        assertContains(
            server.client.ok("DescribeTimeToLive", "{'TableName':'FarExpiring'}"), "ENABLING");
        assertEquals(
            "{'LastEvaluatedTableName':'FarDeleted','TableNames':['FarCreated','FarDeleted']}",
            server.client.ok("ListTables", "{'Limit':2}"));
        assertContains(
            server.client.fails("DeleteTable", "{'TableName':'FarUpdated'}"), "ResourceInUse");
      }
      // Other instances do not wait.
      one.create("Near");
      one.awaitActive("Near");

      stalled = false;
      List.of("FarCreated", "FarUpdated", "FarExpiring")
          .forEach(table -> other.engine.awaitStatus(table, "ACTIVE"));
      assertContains(other.describe("FarUpdated"), "byG");
      assertContains(other.client.ok("DescribeTimeToLive", "{'TableName':'FarExpiring'}"), "'t'");
      await("the table is deleted", () -> !other.client.ok("ListTables", "{}").contains("Deleted"));
    }
  }

  /** The table changes after the update was accepted, so the stored definition is outdated. */
  @Test
  void finishesAcceptedOperationsAfterCrashAndConcurrentChange() {
    try (ApiServer doomed = server()) {
      doomed.create("FarUpdated");
      doomed.awaitActive("FarUpdated");
      beforeChange =
          deadline -> {
            throw new OutcomeUnknownException("the connection was lost");
          };
      doomed.create("FarCreated");
      doomed.client.ok("UpdateTable", ADD_INDEX);
    }
    changeTableDirectly();
    try (TestEngine restarted = TestEngine.on(home)) {
      assertEquals("{\"TableNames\":[\"FarCreated\",\"FarUpdated\"]}", restarted.list("{}"));
      assertEquals("CREATING", TestEngine.text(restarted.describe("FarCreated"), "TableStatus"));
      await(
          "the operator is told what the operations wait for",
          () ->
              restarted
                  .deployment
                  .get(TableLifecycle.class)
                  .activeIntents(TestEngine.deadline())
                  .stream()
                  .allMatch(intent ->
                      restarted
                          .deployment
                          .get(TableLifecycle.class)
                          .problem(intent)
                          .orElse("")
                          .contains("'far'")));
      restarted.addAndAwait("far", far);
      restarted.awaitStatus("FarCreated", "ACTIVE");
      restarted.awaitStatus("FarUpdated", "ACTIVE");
      TableDefinition result = restarted.open("FarUpdated").definition();
      assertTrue(result.index("byG").isPresent(), "the accepted update is applied");
      assertTrue(result.deletionProtection(), "the concurrent change is kept");
    }
  }

  /** The intent stores the whole request, also the members that mean nothing. */
  @Test
  void acceptsOnlyRequestsThatItCanReadAgain() {
    try (ApiServer server = server()) {
      server.create("FarExpiring");
      server.awaitActive("FarExpiring");
      beforeChange =
          deadline -> {
            throw new OutcomeUnknownException("the connection was lost");
          };
      for (int depth : List.of(JsonReader.MAX_DEPTH + 1, 200)) {
        Client.Reply reply = server.client.send("UpdateTimeToLive", nestedTo(depth));
        server.client.ok("ListTables", "{}");
        assertEquals(JsonReader.TOO_DEEP, reply.message());
      }
      server.client.ok("UpdateTimeToLive", nestedTo(JsonReader.MAX_DEPTH));
      assertContains(
          server.client.ok("DescribeTimeToLive", "{'TableName':'FarExpiring'}"), "ENABLING");
    }
  }

  private static String nestedTo(int depth) {
    return "{'Unknown':"
        + "[".repeat(depth - 1)
        + "]".repeat(depth - 1)
        + ","
        + ENABLE_TTL.substring(1);
  }

  @Test
  void appliesChangeThatFollowsUnfinishedOne() {
    try (ApiServer server = server()) {
      server.create("FarExpiring");
      server.awaitActive("FarExpiring");
      beforeChange =
          deadline -> {
            if (stalled) {
              throw new OutcomeUnknownException("the connection was lost");
            }
          };
      server.client.ok("UpdateTimeToLive", ENABLE_TTL);
      String tag =
          "{'ResourceArn':'arn:aws:dynamodb:us-east-1:000000000000:table/FarExpiring',"
              + "'Tags':[{'Key':'k','Value':'v'}]}";
      assertContains(
          server.client.send("TagResource", tag).toString(), "ServiceUnavailable", "'far'");
      stalled = false;
      await("a retry succeeds", () -> server.client.send("TagResource", tag).status() == 200);
    }
  }

  @Test
  void keepsAcceptedStreamArnAfterConcurrentChange() {
    String accepted;
    try (ApiServer doomed = server()) {
      doomed.create("FarUpdated");
      doomed.awaitActive("FarUpdated");
      beforeChange =
          deadline -> {
            throw new OutcomeUnknownException("the connection was lost");
          };
      accepted =
          doomed.client.ok(
              "UpdateTable",
              "{'TableName':'FarUpdated','StreamSpecification':"
                  + "{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}}");
    }
    changeTableDirectly();
    try (TestEngine restarted = TestEngine.on(home)) {
      restarted.addAndAwait("far", far);
      restarted.awaitStatus("FarUpdated", "ACTIVE");
      assertContains(
          accepted, TestEngine.text(restarted.describe("FarUpdated"), "LatestStreamArn"));
    }
  }

  /** Enables deletion protection for the only table on 'far'. */
  private void changeTableDirectly() {
    StoredTable stored = far.tables().get(0);
    TableDefinition table = TableDocument.decode(stored.document());
    TableDefinition changed =
        table.withSettings(table.billingMode(), table.throughput(), table.tableClass(), true);
    StoredTable unused =
        far.storage()
            .alter(
                stored.id(),
                stored.revision(),
                TableDocument.encode(changed),
                changed.spaces(),
                TestEngine.deadline());
  }

  @Test
  void reportsTableThatCannotBecomeActive() {
    try (ApiServer server = server()) {
      PollerAdmin poller = server.engine.poller();
      AtomicInteger changes = new AtomicInteger();
      beforeChange =
          deadline -> {
            if (changes.incrementAndGet() > 1 && stalled) {
              throw new TransientException("the table is locked");
            }
          };
      server.create("FarCreated");
      await("the failure is shown", () -> !poller.status().operations().isEmpty());
      assertContains(
          poller.status().operations().toString(), "CreateTable", "FarCreated", "is locked");
      stalled = false;
      server.awaitActive("FarCreated");
      await("the failure is gone", () -> poller.status().operations().isEmpty());
    }
  }

  @Test
  void reportsPromptRefusalAndLeavesNothingBehind() {
    try (ApiServer server = server()) {
      beforeChange =
          deadline -> {
            throw new TransientException("permission denied");
          };
      assertContains(
          assertThrows(AssertionError.class, () -> server.create("FarCreated")).getMessage(),
          "ServiceUnavailable");
      assertEquals("{'TableNames':[]}", server.client.ok("ListTables", "{}"));
    }
  }
}
