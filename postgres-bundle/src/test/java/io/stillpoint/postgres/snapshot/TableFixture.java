package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.TestTimeouts;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Runs an instance on new databases, with helpers to create, load and snapshot tables. */
final class TableFixture implements AutoCloseable {
  static final String ACCOUNT = "000000000000";

  /** The data database. */
  final String database = TestServer.createDatabase();

  /** The catalog database, which is the data database in the shared layout. */
  final String catalog;

  private final Settings settings;
  private RunningInstance running;
  private final StepListener steps;

  TableFixture(StepListener steps, TestLayout layout) {
    this(steps, layout, TestServer.port());
  }

  /** Connects through the given port, such as a proxy's. */
  TableFixture(StepListener steps, TestLayout layout, int port) {
    this(steps, layout, name -> TestAddresses.of(port, name));
  }

  /** Connects with a function from database name to address. */
  TableFixture(StepListener steps, TestLayout layout, Function<String, Address> address) {
    this.steps = steps;
    Settings shared = Settings.of("test", address.apply(database));
    catalog = layout == TestLayout.SHARED ? database : TestServer.createDatabase();
    settings = layout == TestLayout.SHARED ? shared : shared.withCatalog(address.apply(catalog));
    running = RunningInstance.serving(settings, steps);
  }

  /** Starts a second instance on the same databases. The caller must close it. */
  RunningInstance startAnotherServer() {
    return RunningInstance.serving(settings, steps);
  }

  static Deadline defaultDeadline() {
    return Deadline.after(TestTimeouts.standard());
  }

  /** Closes the instance and keeps its databases. */
  void stop() {
    running.close();
  }

  /** Closes the instance and starts another on the same database. */
  void restart() {
    running.close();
    running = RunningInstance.serving(settings, steps);
  }

  PollerState pollerState() {
    return running.instance.poller().state();
  }

  /** Wakes the poller, as the end of a snapshot would. */
  void wakePoller() {
    running.instance.poller().wake(WakeReason.SNAPSHOT_CLOSED);
  }

  CoordinationStore coordination() {
    return running.instance.coordination();
  }

  StorageEngine storage() {
    return running.instance.storage();
  }

  StoredTable create(String name) {
    return storage().create(table(name), defaultDeadline());
  }

  /** Returns the definition of a new table with one index. */
  static NewTable table(String name) {
    return table(name, 1);
  }

  /** Returns the definition of a new table whose indexes have consecutive spaces. */
  static NewTable table(String name, int indexes) {
    KeySchema key = new KeySchema(new KeyAttribute("p", AttributeValue.Type.S), null);
    List<IndexDefinition> definitions = new ArrayList<>();
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    for (int space = Spaces.FIRST_INDEX; space < Spaces.FIRST_INDEX + indexes; space++) {
      spaces.add(space);
      definitions.add(index(space));
    }
    TableId id = TableId.random();
    TableDefinition definition =
        new TableDefinition(
            id,
            ACCOUNT,
            name,
            TableStatus.ACTIVE,
            Instant.ofEpochMilli(1_700_000_000_000L),
            key,
            TableDefinition.PAY_PER_REQUEST,
            Throughput.NONE,
            "STANDARD",
            false,
            definitions,
            Spaces.FIRST_INDEX + indexes,
            null);
    return new NewTable(id, ACCOUNT, name, spaces, TableDocument.encode(definition));
  }

  private static IndexDefinition index(int space) {
    return new IndexDefinition(
        space == Spaces.FIRST_INDEX ? "byName" : "byName" + space,
        IndexDefinition.Kind.GLOBAL,
        space,
        new KeySchema(new KeyAttribute("name", AttributeValue.Type.S), null),
        new Projection(Projection.Type.ALL, List.of()),
        IndexStatus.ACTIVE,
        false,
        Throughput.NONE);
  }

  /**
   * Loads items of the given size, numbered in key order from {@code from} up to but excluding
   * {@code to}.
   */
  void load(StoredTable table, int from, int to, int bytes) {
    load(storage(), table, from, to, bytes);
  }

  /** Loads numbered items into any storage engine. */
  static void load(StorageEngine storage, StoredTable table, int from, int to, int bytes) {
    List<Entry> entries = new ArrayList<>();
    for (int i = from; i < to; i++) {
      EntryKey key = new EntryKey(Bytes.utf8(String.format("%08d", i)), Bytes.EMPTY);
      Bytes json = Bytes.wrap(new byte[bytes]);
      entries.add(new Entry(key, WriteId.fresh(), ItemEntry.value(key, bytes, json)));
    }
    storage.load(table.at(), Spaces.ITEMS, entries, defaultDeadline());
  }

  TableSnapshot open(String name) {
    return TableSnapshots.open(running.instance.snapshots(), ACCOUNT, name, defaultDeadline());
  }

  /** Returns the size of the data database's pool. */
  int connections() {
    return settings.connections();
  }

  int freePermits() {
    return storage().limits().freePermits();
  }

  static List<Entry> drain(EntryCursor cursor) {
    List<Entry> entries = new ArrayList<>();
    for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
      entries.add(entry);
    }
    return entries;
  }

  /** Returns a relation's qualified name, as documented in docs/backends/postgres.md. */
  static String relation(StoredTable table, int space) {
    String id = table.id().toString().replace("-", "");
    return "stillpoint.t_" + id + (space == Spaces.ITEMS ? "_items" : "_x" + space);
  }

  void execute(String sql) {
    TestServer.execute(database, sql);
  }

  @Override
  public void close() {
    running.close();
    TestServer.dropDatabase(database);
    if (!catalog.equals(database)) {
      TestServer.dropDatabase(catalog);
    }
  }
}
