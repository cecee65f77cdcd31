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
import io.stillpoint.postgres.Patience;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Tables with one index on an instance of its own, and their snapshots. */
final class Cities implements AutoCloseable {
  static final String ACCOUNT = "000000000000";

  /** Where fences and relations are. */
  final String database = TestServer.createDatabase();

  /** Where definitions are; the same on the shared layout. */
  final String catalog;

  private final Settings settings;
  private Started started;
  private final StepListener steps;

  Cities(StepListener steps, TestLayout layout) {
    this(steps, layout, TestServer.port());
  }

  /**
   * @param port where the instance reaches the server
   */
  Cities(StepListener steps, TestLayout layout, int port) {
    this(steps, layout, name -> TestServer.address(port, name));
  }

  /**
   * @param address how the instance reaches a database
   */
  Cities(StepListener steps, TestLayout layout, Function<String, Address> address) {
    this.steps = steps;
    Settings shared = Settings.of("test", address.apply(database));
    catalog = layout == TestLayout.SHARED ? database : TestServer.createDatabase();
    settings = layout == TestLayout.SHARED ? shared : shared.withCatalog(address.apply(catalog));
    started = Started.serving(settings, steps);
  }

  /** Another server on the same database; the caller closes it. */
  Started another() {
    return Started.serving(settings, steps);
  }

  static Deadline soon() {
    return Deadline.after(Patience.usual());
  }

  /** Closes the instance; others on the same database go on. */
  void stop() {
    started.close();
  }

  /** Closes the instance and starts another on the same database. */
  void restart() {
    started.close();
    started = Started.serving(settings, steps);
  }

  PollerState poller() {
    return started.instance.poller().state();
  }

  /** Makes the poller look, as the end of a snapshot would. */
  void wake() {
    started.instance.poller().wake(WakeReason.SNAPSHOT_CLOSED);
  }

  CoordinationStore coordination() {
    return started.instance.coordination();
  }

  StorageEngine storage() {
    return started.instance.storage();
  }

  StoredTable create(String name) {
    return storage().create(table(name), soon());
  }

  /** A table with one index that is yet to be created. */
  static NewTable table(String name) {
    return table(name, 1);
  }

  /** The same with several indexes, whose spaces follow each other. */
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

  /** Loads items of some size, whose order is that of their numbers. */
  void load(StoredTable table, int from, int to, int bytes) {
    load(storage(), table, from, to, bytes);
  }

  /** The same on any instance. */
  static void load(StorageEngine storage, StoredTable table, int from, int to, int bytes) {
    List<Entry> entries = new ArrayList<>();
    for (int i = from; i < to; i++) {
      EntryKey key = new EntryKey(Bytes.utf8(String.format("%08d", i)), Bytes.EMPTY);
      Bytes json = Bytes.wrap(new byte[bytes]);
      entries.add(new Entry(key, WriteId.fresh(), ItemEntry.value(key, bytes, json)));
    }
    storage.load(table.at(), Spaces.ITEMS, entries, soon());
  }

  TableSnapshot open(String name) {
    return TableSnapshots.open(started.instance.snapshots(), ACCOUNT, name);
  }

  /** How many the data's pool has. */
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

  /** A relation as operators see it: docs/backends/postgres.md. */
  static String relation(StoredTable table, int space) {
    String id = table.id().toString().replace("-", "");
    return "stillpoint.t_" + id + (space == Spaces.ITEMS ? "_items" : "_x" + space);
  }

  void execute(String sql) {
    TestServer.execute(database, sql);
  }

  @Override
  public void close() {
    started.close();
    TestServer.dropDatabase(database);
    if (!catalog.equals(database)) {
      TestServer.dropDatabase(catalog);
    }
  }
}
