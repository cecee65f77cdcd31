package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.testing.TestDirectory;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the request path together with the control plane, using only API requests. */
class WholeEngineTest {
  private static final String CREATE =
      "{'TableName':'people','AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}%s],"
          + "'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],"
          + "'BillingMode':'PAY_PER_REQUEST'%s}";
  private static final String PLAIN = CREATE.formatted("", "");
  private static final String INDEXED =
      CREATE.formatted(
          ",{'AttributeName':'g','AttributeType':'S'}",
          ",'GlobalSecondaryIndexes':[{'IndexName':'byG','KeySchema':"
              + "[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}]");

  private Sqlite sqlite;
  private TestDirectory backends;
  private TestDeployment deployment;
  private EngineService engine;
  private Client client;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    backends = new TestDirectory(false);
    deployment = TestDeployment.on(backends, () -> "local");
    deployment.startBackgroundWork();
    engine = deployment.startEngine(new SettingsSource(EngineSettings.DEFAULT));
    client = new Client(engine);
    Map<String, Object> properties =
        Map.of(
            BackendProperties.INSTANCE,
            "local",
            BackendProperties.CONTRACT,
            BackendProperties.CONTRACT_VERSION,
            BackendProperties.CONCURRENCY,
            64,
            BackendProperties.CONTROL_PLANE_DELAY,
            1L,
            BackendProperties.SCAN_ORDER,
            "KEY");
    // In a backend's order. Otherwise the instance can be admitted with the generic store first.
    backends.services().addCoordination(sqlite.coordination(), properties);
    backends.services().addStorage(sqlite.storage(), properties);
    await("the instance serves", () -> backends.instances().get(0).isServing());
  }

  @AfterEach
  void stop() {
    engine.close();
    deployment.close();
    backends.close();
    sqlite.close();
  }

  private void awaitActive() {
    await(
        "the table is active",
        () ->
            client
                .ok("DescribeTable", "{'TableName':'people'}")
                .contains("'TableStatus':'ACTIVE'"));
  }

  private void awaitDeleted() {
    await(
        "the table is deleted",
        () -> client.send("DescribeTable", "{'TableName':'people'}").status() == 400);
  }

  @Test
  @Tag("DDB-1")
  @Tag("DDB-2")
  void createsUsesAndDeletesTable() {
    String put = "{'TableName':'people','Item':{'h':{'S':'a'}}}";
    assertEquals(
        "ResourceNotFoundException: Requested resource not found", client.fails("PutItem", put));
    client.ok("CreateTable", PLAIN);
    awaitActive();
    assertEquals("{}", client.ok("PutItem", put));
    assertEquals(
        "{'Item':{'h':{'S':'a'}}}",
        client.ok("GetItem", "{'TableName':'people','Key':{'h':{'S':'a'}}}"));
    assertEquals(
        "{'Item':{'h':{'S':'a'}}}",
        client.ok(
            "GetItem",
            "{'TableName':'arn:aws:dynamodb:us-east-1:000000000000:table/people',"
                + "'Key':{'h':{'S':'a'}}}"));

    client.ok("DeleteTable", "{'TableName':'people'}");
    awaitDeleted();
    assertEquals(
        "ResourceNotFoundException: Requested resource not found", client.fails("PutItem", put));
  }

  @Test
  @Tag("DDB-3")
  void queryRacingDeleteTableReturnsNotFound() throws Exception {
    String query =
        "{'TableName':'people','IndexName':'byG','KeyConditionExpression':'g = :g',"
            + "'ExpressionAttributeValues':{':g':{'S':'x'}}}";
    ExecutorService clients = Executors.newFixedThreadPool(4);
    try {
      for (int round = 0; round < 3; round++) {
        client.ok("CreateTable", INDEXED);
        awaitActive();
        client.ok("PutItem", "{'TableName':'people','Item':{'h':{'S':'a'},'g':{'S':'x'}}}");
        Future<?>[] queries = new Future<?>[4];
        for (int i = 0; i < queries.length; i++) {
          queries[i] =
              clients.submit(() -> {
                while (true) {
                  Client.Reply response = client.send("Query", query);
                  if (response.status() != 200) {
                    assertEquals("ResourceNotFoundException", response.type(), response.text());
                    return null;
                  }
                }
              });
        }
        client.ok("DeleteTable", "{'TableName':'people'}");
        for (Future<?> each : queries) {
          each.get(20, TimeUnit.SECONDS);
        }
        awaitDeleted();
      }
    } finally {
      clients.shutdownNow();
    }
  }

  @Test
  @Tag("DDB-1")
  void supportsDiscoveryOperations() {
    assertTrue(client.ok("DescribeLimits", "{}").contains("TableMaxReadCapacityUnits"));
    assertTrue(client.ok("DescribeEndpoints", "{}").contains("engine.test:8000"));
    assertEquals("{'TableNames':[]}", client.ok("ListTables", "{}"));
  }
}
