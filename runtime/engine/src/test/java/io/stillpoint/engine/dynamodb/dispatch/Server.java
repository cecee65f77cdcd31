package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.EngineAssembly;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.authorization.DefinitionFinder;
import io.stillpoint.engine.dynamodb.quota.Quotas;
import io.stillpoint.engine.dynamodb.usage.UsageTracker;
import io.stillpoint.engine.metering.CapacityMeter;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs the request path on a given storage engine, without OSGi or a control plane. */
public final class Server implements AutoCloseable {
  public static final String INSTANCE = "local";

  volatile Duration slowThreshold = Duration.ZERO;
  final List<String> slowLines = new CopyOnWriteArrayList<>();
  final TestClock clock = new TestClock();
  final TestDirectory backends = new TestDirectory(true, clock);
  final TestDeployment deployment = TestDeployment.on(backends, () -> INSTANCE);
  final TableDirectory tables = deployment.get(TableDirectory.class);
  final StorageEngine storage;
  private final EngineAssembly engine;
  private final Client client;

  Server(StorageEngine storage, Duration timeout, InstantSource clock) {
    this(storage, timeout, clock, 64);
  }

  Server(StorageEngine storage, Duration timeout, InstantSource clock, int concurrency) {
    this(
        storage,
        timeout,
        clock,
        concurrency,
        MemoryBudget.forRequests(),
        MemoryBudget.forResponses());
  }

  Server(
      StorageEngine storage,
      Duration timeout,
      InstantSource clock,
      int concurrency,
      MemoryBudget requests,
      MemoryBudget responses) {
    this.storage = storage;
    // The tables are only cached, so the metadata store must be unavailable, and not just empty.
    CoordinationStore withdrawn = new GenericStore(storage, () -> new Member("", null, false));
    backends
        .services()
        .addCoordination(
            withdrawn,
            Map.of(
                BackendProperties.INSTANCE,
                INSTANCE,
                BackendProperties.CONTRACT,
                BackendProperties.CONTRACT_VERSION));
    addInstance(INSTANCE, storage, concurrency);
    backends.services().removeCoordination(withdrawn);
    engine =
        new EngineAssembly(
            deployment.metadata,
            Authenticator.NONE,
            new Authorizer(tables, DefinitionFinder.NONE, clock, () -> "us-east-1"),
            (request, body, call, instance, error, nanos) -> {},
            new SlowRequestLog(() -> slowThreshold, slowLines::add),
            new CapacityMeter(
                new Quotas(
                    backends.clock(), deployment.metadata, new SettingsSource(Map.of()), tables),
                new UsageTracker(backends.clock(), tables)),
            backends,
            backends.suspensions(),
            backends.budget(),
            tables,
            deployment.get(WriteNotices.class),
            () -> INSTANCE,
            () -> "us-east-1",
            Map.of(),
            timeout,
            clock,
            account ->
                account.equals(Caller.DEFAULT_ACCOUNT) ? requests : MemoryBudget.forRequests(),
            account -> responses);
    client = new Client(engine.handler());
  }

  public Server(StorageEngine storage) {
    this(storage, Duration.ofSeconds(5), InstantSource.system());
  }

  void addInstance(String name, StorageEngine added, int concurrency) {
    backends
        .services()
        .addStorage(
            added,
            Map.of(
                BackendProperties.INSTANCE,
                name,
                BackendProperties.CONTRACT,
                BackendProperties.CONTRACT_VERSION,
                BackendProperties.NON_BLOCKING,
                true,
                BackendProperties.CONCURRENCY,
                concurrency));
  }

  public Client.Reply send(String operation, String body) {
    return client.send(operation, body);
  }

  public String ok(String operation, String body) {
    return client.ok(operation, body);
  }

  String fails(String operation, String body) {
    return client.fails(operation, body);
  }

  /** Routes requests to a table, since this server has no name registry. */
  public void route(StoredTable table, String instance) {
    tables.cache(LocatedTable.of(instance, table), clock.after(Duration.ofDays(1)));
  }

  EngineAssembly engine() {
    return engine;
  }

  /** Creates a table with partition key {@code h} (S) and, optionally, sort key {@code r} (N). */
  StoredTable create(String name, boolean range, IndexDefinition... indexes) {
    return create(INSTANCE, storage, name, range, indexes);
  }

  StoredTable create(
      String instance,
      StorageEngine target,
      String name,
      boolean range,
      IndexDefinition... indexes) {
    return create(instance, target, name, new KeySchema(s("h"), range ? n("r") : null), indexes);
  }

  StoredTable create(String name, KeySchema key) {
    return create(INSTANCE, storage, name, key);
  }

  private StoredTable create(
      String instance,
      StorageEngine target,
      String name,
      KeySchema key,
      IndexDefinition... indexes) {
    TableDefinition definition =
        new TableDefinition(
            TableId.random(),
            Caller.DEFAULT_ACCOUNT,
            name,
            TableStatus.ACTIVE,
            Instant.EPOCH,
            key,
            TableDefinition.PAY_PER_REQUEST,
            Throughput.NONE,
            "STANDARD",
            false,
            List.of(indexes),
            16 + indexes.length,
            null);
    StoredTable stored =
        target.create(
            new NewTable(
                definition.id(),
                definition.account(),
                name,
                definition.spaces(),
                TableDocument.encode(definition)),
            Deadline.after(Duration.ofSeconds(5)));
    route(stored, instance);
    return stored;
  }

  static IndexDefinition index(
      String name,
      IndexDefinition.Kind kind,
      int space,
      KeyAttribute hash,
      KeyAttribute range,
      Projection.Type projection,
      String... attributes) {
    return new IndexDefinition(
        name,
        kind,
        space,
        new KeySchema(hash, range),
        new Projection(projection, List.of(attributes)),
        IndexStatus.ACTIVE,
        false,
        Throughput.NONE);
  }

  static KeyAttribute s(String name) {
    return new KeyAttribute(name, AttributeValue.Type.S);
  }

  static KeyAttribute n(String name) {
    return new KeyAttribute(name, AttributeValue.Type.N);
  }

  /** Returns the items of all pages of a Query or Scan. The body must omit its closing brace. */
  List<Json> pages(String operation, String unclosedBody) {
    List<Json> items = new ArrayList<>();
    String start = "";
    for (int page = 0; page < 10_000; page++) {
      Client.Reply response = send(operation, unclosedBody + start + "}");
      if (response.status() != 200) {
        throw new AssertionError(response.text());
      }
      items.addAll(((Json.Arr) response.body().get("Items")).elements());
      Json last = response.body().get("LastEvaluatedKey");
      if (last == null) {
        return items;
      }
      String text = response.text();
      int at = text.indexOf("\"LastEvaluatedKey\":") + "\"LastEvaluatedKey\":".length();
      start = ",'ExclusiveStartKey':" + object(text, at);
    }
    throw new AssertionError("pagination did not terminate");
  }

  private static String object(String text, int from) {
    int open = 0;
    for (int i = from; i < text.length(); i++) {
      open += text.charAt(i) == '{' ? 1 : text.charAt(i) == '}' ? -1 : 0;
      if (open == 0) {
        return text.substring(from, i + 1);
      }
    }
    throw new AssertionError(text);
  }

  @Override
  public void close() {
    engine.close();
    backends.close();
  }
}
