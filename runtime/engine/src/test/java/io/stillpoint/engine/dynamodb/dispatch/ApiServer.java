package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * One of several servers that share a home instance and the instance 'far', which holds the tables
 * whose names begin with Far.
 */
final class ApiServer implements AutoCloseable {
  final TestEngine engine;
  final EngineService service;
  final Client client;

  ApiServer(TestBackend home, CoordinationStore store, StorageEngine far) {
    this(home, store, far, Map.of());
  }

  ApiServer(
      TestBackend home,
      CoordinationStore store,
      StorageEngine far,
      Map<String, String> configuration) {
    engine = TestEngine.sharing(home.storage(), store, step -> {}, TestEngine.TAKEOVER_DELAY);
    engine.add("far", far, store);
    await(
        "both instances serve",
        () -> engine.backends.instances().stream().allMatch(state -> state.isServing()));
    SettingsSource settings = new SettingsSource(configuration);
    engine.deployment.get(TableLifecycle.class).limitTables(settings.current().quotas()::maxTables);
    service = engine.deployment.startEngine(settings);
    client = new Client(service);
  }

  /** Wraps a service so that the hook receives each call's method name and arguments first. */
  static <T> T intercept(Class<T> type, T target, BiConsumer<String, Object[]> hook) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              hook.accept(method.getName(), arguments);
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  String create(String table) {
    return client.ok(
        "CreateTable",
        "{'TableName':'%s','AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'}],"
                .formatted(table)
            + "'KeySchema':[{'AttributeName':'h','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST'}");
  }

  String describe(String table) {
    return client.ok("DescribeTable", "{'TableName':'" + table + "'}");
  }

  /** Waits until a table and its indexes are ACTIVE. */
  void awaitActive(String table) {
    await(table + " is ACTIVE", () -> !describe(table).matches(".*Status':'\\w+ING'.*"));
  }

  @Override
  public void close() {
    service.close();
    engine.close();
  }
}
