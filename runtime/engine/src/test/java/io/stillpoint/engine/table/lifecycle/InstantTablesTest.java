package io.stillpoint.engine.table.lifecycle;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.TableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code instantTables} on a busy server. */
@Tag("DEV-1")
class InstantTablesTest {
  private static final SettingsSource INSTANT =
      new SettingsSource(EngineSettings.of(Map.of("instantTables", "true")));
  private static final String CREATE =
      """
      {"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
       "AttributeDefinitions":[{"AttributeName":"a","AttributeType":"S"}],
       "KeySchema":[{"AttributeName":"a","KeyType":"HASH"}],
       "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"KEYS_ONLY"}}
      """;

  @Test
  void freesNameAlthoughPollerNeverGetsItsTurn() {
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      TableOperations tables = engine.operationsWith(INSTANT);
      engine.deployment.get(TableLifecycle.class).onDeferred(() -> {});
      for (int round = 0; round < 3; round++) {
        assertTrue(create(tables, "Orders").contains("\"TableStatus\":\"ACTIVE\""));
        delete(tables, "Orders");
        assertFalse(engine.list("{}").contains("Orders"));
      }
    }
  }

  @Test
  void createsTablesAgainRightAfterParallelDeletions() throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    try (TestBackend backend = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      TableOperations tables = engine.operationsWith(INSTANT);
      List<Callable<String>> work = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        String name = "Table" + i;
        create(tables, name);
        work.add(() -> {
          delete(tables, name);
          return create(tables, name);
        });
      }
      for (Future<String> created : clients.invokeAll(work)) {
        assertTrue(created.get().contains("\"TableStatus\":\"ACTIVE\""), created.get());
      }
    } finally {
      clients.shutdownNow();
    }
  }

  private static String create(TableOperations tables, String name) {
    return tables
        .createTable(
            CreateTable.from(TestEngine.parse(CREATE.formatted(name))), TestEngine.context())
        .utf8();
  }

  private static void delete(TableOperations tables, String name) {
    tables.deleteTable(
        TableRequest.from(TestEngine.parse("{\"TableName\":\"" + name + "\"}")),
        TestEngine.context());
  }
}
