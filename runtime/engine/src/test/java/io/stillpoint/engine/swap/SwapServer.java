package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.admin.impl.SwapAdminService;
import io.stillpoint.engine.admin.impl.TableAdminService;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.dispatch.Client;
import io.stillpoint.engine.dispatch.EngineService;
import io.stillpoint.engine.dynamodb.table.AccountOperations;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.lifecycle.ControlPlane;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.settings.EngineSettings;
import io.stillpoint.engine.settings.SettingsSource;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A whole engine without a framework on backends that outlive it; several may share them. */
final class SwapServer implements AutoCloseable {
  static final String ACCOUNT = Caller.DEFAULT_ACCOUNT;
  static final Duration PATIENCE = Duration.ofSeconds(60);
  static final int INDEX = Spaces.FIRST_INDEX;
  private static final int ITEMS = 400;
  private static final int BATCH = 25;

  final BackendDirectory backends = new BackendDirectory();
  final SwapAdminService swaps;
  final Client client;
  final TableLocator sides = new TableLocator(backends);
  final Tables tables;

  /** What the steps of its swaps use. */
  final SwapContext swapping;

  private final ControlPlane control;
  private final EngineService engine;
  private final Map<String, TestBackend> instances;

  /**
   * @param instances by name; one is 'local', the home instance
   */
  SwapServer(Map<String, TestBackend> instances, BiConsumer<String, SwapStep> reached) {
    this(instances, reached, Duration.ofSeconds(20));
  }

  /**
   * @param lease after which another server goes on with a swap whose server says nothing
   */
  SwapServer(
      Map<String, TestBackend> instances, BiConsumer<String, SwapStep> reached, Duration lease) {
    this.instances = instances;
    NameRegistry registry = NameRegistry.on(backends, () -> "local");
    TableDirectory directory = new TableDirectory(backends, registry);
    control = new ControlPlane(backends, registry, directory);
    SettingsSource settings =
        new SettingsSource(
            EngineSettings.of(Map.of("default", "left", "group.shop", "Order*,Customers")));
    TableOperations operations =
        new TableOperations(backends, registry, directory, control, settings);
    tables = new TableAdminService(registry, directory, operations, control, backends);
    engine =
        new EngineService(
            backends,
            directory,
            registry,
            operations,
            new AccountOperations(operations, settings),
            settings);
    client = new Client(engine);
    SnapshotDirectory snapshots = new SnapshotDirectory(backends);
    instances.forEach(
        (name, backend) -> {
          backends.services().addStorage(backend.storage(), properties(name));
          if (name.equals("local")) {
            // Whoever is not home needs none.
            backends.services().addCoordination(backend.coordination(), properties(name));
          }
          snapshots.addSnapshots(backend.snapshots(), properties(name));
        });
    swapping = SwapContext.of(backends, registry, directory, snapshots, reached);
    swaps = SwapAdminService.of(swapping, settings, lease);
    await(
        "every instance serves",
        () -> backends.instances().stream().allMatch(state -> state.isServing()));
  }

  static Map<String, Object> properties(String instance) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, instance);
    properties.put(BackendProperties.BACKEND, "sqlite");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.CONCURRENCY, 64);
    properties.put(BackendProperties.CONTROL_PLANE_DELAY, 1L);
    properties.put(BackendProperties.SCAN_ORDER, "KEY");
    properties.put(BackendProperties.DURABLE, !instance.startsWith("volatile"));
    if (!instance.equals("local") && !instance.startsWith("own")) {
      // The home instance is looked after as if its servers came one after the other.
      properties.put(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING.name());
    }
    return properties;
  }

  static void await(String what, BooleanSupplier condition) {
    await(() -> what, condition);
  }

  /**
   * @param what it waits for, and how things stand once it has waited in vain
   */
  static void await(Supplier<String> what, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(PATIENCE);
    while (!condition.getAsBoolean()) {
      if (deadline.hasPassed()) {
        throw new AssertionError("waited " + PATIENCE + " in vain until " + what.get());
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** A table on 'left' with hash key h, range key r (N), and an index by g of all attributes. */
  void create(String table) {
    create(table, List.of("byG"));
  }

  /**
   * @param indexes each by g, of all attributes
   */
  void create(String table, List<String> indexes) {
    String byG =
        "{'IndexName':'%s','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],"
            + "'Projection':{'ProjectionType':'ALL'}}";
    client.ok(
        "CreateTable",
        "{'TableName':'"
            + table
            + "','AttributeDefinitions':[{'AttributeName':'h','AttributeType':'S'},"
            + "{'AttributeName':'r','AttributeType':'N'},{'AttributeName':'g','AttributeType':'S'}],"
            + "'KeySchema':[{'AttributeName':'h','KeyType':'HASH'},"
            + "{'AttributeName':'r','KeyType':'RANGE'}],'BillingMode':'PAY_PER_REQUEST',"
            + "'GlobalSecondaryIndexes':["
            + indexes.stream().map(byG::formatted).collect(Collectors.joining(","))
            + "]}");
    awaitActive(table);
  }

  void awaitActive(String table) {
    await(
        "the table is active",
        () ->
            client
                .ok("DescribeTable", "{'TableName':'" + table + "'}")
                .contains("'TableStatus':'ACTIVE'"));
  }

  void put(String table, int key, String value) {
    client.ok("PutItem", putOf(table, key, value));
  }

  static String putOf(String table, int key, String value) {
    return "{'TableName':'" + table + "'," + itemOf(key, value) + "}";
  }

  private static String itemOf(int key, String value) {
    return "'Item':{'h':{'S':'h"
        + key % 7
        + "'},'r':{'N':'"
        + key
        + "'},'g':{'S':'g"
        + Math.floorMod(value.hashCode(), 5)
        + "'},'v':{'S':'"
        + value
        + "'}}";
  }

  /** A new table of {@value #ITEMS} items. */
  void fill(String table) {
    create(table);
    for (int from = 0; from < ITEMS; from += BATCH) {
      String puts =
          IntStream.range(from, from + BATCH)
              .mapToObj(key -> "{'PutRequest':{" + itemOf(key, "first" + key) + "}}")
              .collect(Collectors.joining(","));
      assertEquals(
          "{'UnprocessedItems':{}}",
          client.ok("BatchWriteItem", "{'RequestItems':{'" + table + "':[" + puts + "]}}"));
    }
  }

  /** Each kind of write, on keys from one on. */
  void writeAll(String table, int from) {
    put(table, from, "again");
    put(table, ITEMS + from, "new");
    delete(table, from + 1);
    client.ok(
        "TransactWriteItems",
        "{'ClientRequestToken':'t"
            + from
            + "','TransactItems':[{'Put':"
            + putOf(table, from + 2, "transacted")
            + "}]}");
    client.ok(
        "UpdateItem",
        "{'TableName':'"
            + table
            + "','Key':{'h':{'S':'h"
            + (from + 3) % 7
            + "'},'r':{'N':'"
            + (from + 3)
            + "'}},'UpdateExpression':'SET g = :g','ExpressionAttributeValues':{':g':{'S':'gx'}}}");
  }

  void assertWritten(String table, int from) {
    assertTrue(get(table, from).contains("'again'"), "[RT-5/lost] a put");
    assertTrue(get(table, ITEMS + from).contains("'new'"), "[RT-5/lost] a new item");
    assertEquals("{}", get(table, from + 1), "[RT-5/lost] a delete");
    assertTrue(get(table, from + 2).contains("'transacted'"), "[RT-5/lost] a transaction");
    assertTrue(get(table, from + 3).contains("'gx'"), "[RT-5/lost] an update");
  }

  /** Both sides hold the same, entry by entry, but for what is dirty on the one that serves. */
  void assertAlike(String table, String serving, String other) {
    for (int space : new int[] {Spaces.ITEMS, Spaces.TOKENS, INDEX}) {
      assertEquals(
          dump(other, table, space), dump(serving, table, space), "[RT-5/alike] space " + space);
    }
  }

  String get(String table, int key) {
    return client.ok(
        "GetItem",
        "{'TableName':'"
            + table
            + "','ConsistentRead':true,'Key':{'h':{'S':'h"
            + key % 7
            + "'},'r':{'N':'"
            + key
            + "'}}}");
  }

  void delete(String table, int key) {
    client.ok(
        "DeleteItem",
        "{'TableName':'"
            + table
            + "','Key':{'h':{'S':'h"
            + key % 7
            + "'},'r':{'N':'"
            + key
            + "'}}}");
  }

  SwapSummary status(String table) {
    return swaps.list().stream()
        .filter(row -> row.table().equals(table))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no swap of " + table));
  }

  SwapSummary awaitState(String table, String state) {
    await(
        () -> "the swap of " + table + " is " + state + "; it is " + status(table),
        () -> status(table).state().equals(state));
    return status(table);
  }

  /** The instance whose catalog says that it serves the table; one alone does. */
  String servedBy(String table) {
    List<String> serving =
        instances.keySet().stream()
            .filter(
                instance ->
                    stored(instance, table) != null
                        && LocatedTable.of(instance, stored(instance, table)).serves())
            .toList();
    if (serving.size() != 1) {
      throw new AssertionError("[RT-5/one-side] the table is served by " + serving);
    }
    return serving.get(0);
  }

  StoredTable stored(String instance, String table) {
    return instances.get(instance).storage().tables(Deadline.after(PATIENCE)).stream()
        .filter(stored -> stored.name().equals(table))
        .findFirst()
        .orElse(null);
  }

  /**
   * As a database that was made anew: the instance has the table no more, unless it comes again.
   */
  void lose(String instance, String table) {
    StoredTable lost = stored(instance, table);
    instances.get(instance).storage().delete(lost.id(), Deadline.after(PATIENCE));
    await(
        "it is lost",
        () -> {
          StoredTable now = stored(instance, table);
          return now == null
              || (now.state() == TableState.LIVE && now.revision() != lost.revision());
        });
  }

  /** Everything that an instance has of a space: key to value, with the write id. */
  Map<String, String> dump(String instance, String table, int space) {
    StorageEngine storage = instances.get(instance).storage();
    Map<String, String> dump = new TreeMap<>();
    for (Entry entry :
        storage
            .range(
                new RangeRequest(
                    stored(instance, table).at(),
                    space,
                    new KeyRange.OfSpace(null, null),
                    100_000,
                    Long.MAX_VALUE,
                    Fetch.VALUES,
                    true),
                Deadline.after(PATIENCE))
            .entries()) {
      dump.put(
          entry.key().toString(),
          space == Spaces.DIRTY ? "" : entry.writeId() + " " + entry.value());
    }
    return dump;
  }

  /** As the end of the process: nothing is finished. */
  @Override
  public void close() {
    swaps.close();
    engine.close();
    control.close();
    backends.close();
  }
}
