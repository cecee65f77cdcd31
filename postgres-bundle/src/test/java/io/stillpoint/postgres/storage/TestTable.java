package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.support.concurrent.Stages;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Provides one table on a new instance, and external sessions that compete for its locks. */
final class TestTable implements AutoCloseable {
  private final String database = TestServer.createDatabase();

  private final RunningInstance running;
  final StoredTable table;

  /** The long lease keeps the lock waits that tests arrange from being interrupted. */
  TestTable() {
    this(Duration.ofHours(1));
  }

  TestTable(Duration lease) {
    this(address -> RunningInstance.serving(address.withSessionLease(lease)));
  }

  private TestTable(Function<Address, RunningInstance> start) {
    running = start.apply(TestAddresses.of(database));
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    table =
        storage()
            .create(
                new NewTable(TableId.random(), "0", "Test", spaces, Bytes.utf8("v1")),
                defaultDeadline());
  }

  static TestTable withConnections(int connections) {
    return new TestTable(address ->
        RunningInstance.serving(
            new Settings(
                "test", address, null, connections, connections, 1, Duration.ZERO, 64, null),
            StepListener.NONE));
  }

  static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  static EntryKey key(String partition) {
    return new EntryKey(Bytes.utf8(partition), Bytes.EMPTY);
  }

  StorageEngine storage() {
    return running.instance.storage();
  }

  JobQueue jobs() {
    return running.instance.coordination().jobs();
  }

  Change put(EntryKey key) {
    return Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), Bytes.utf8("ours"));
  }

  CommitOutcome commit(Change... changes) {
    return storage()
        .commit(
            new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes)), defaultDeadline())
        .toCompletableFuture()
        .join();
  }

  Entry read(StoredTable at, EntryKey key) {
    return Stages.await(
            storage()
                .read(
                    List.of(at.at()),
                    List.of(new ReadKey(at.id(), Spaces.ITEMS, key)),
                    true,
                    defaultDeadline()))
        .get(0);
  }

  /** Sets a database default and terminates all sessions, so that it takes effect. */
  void set(String setting) {
    TestServer.execute(database, "ALTER DATABASE " + database + " SET " + setting);
    TestServer.endSessions(database);
  }

  /** Opens an external session on the instance's schema, with auto-commit off. */
  Connection begin() throws SQLException {
    Connection other = TestServer.connect(database);
    other.setSchema("stillpoint");
    other.setAutoCommit(false);
    return other;
  }

  /** Inserts an entry in a new external session and leaves the transaction open. */
  Connection blockKey(EntryKey key) throws SQLException {
    Connection other = begin();
    insertUncommitted(other, table, key);
    return other;
  }

  /**
   * Inserts an entry in an external session's transaction, which blocks other writers of the key.
   */
  static void insertUncommitted(Connection other, StoredTable table, EntryKey key)
      throws SQLException {
    StoredKey stored = Relation.of(table.id(), Spaces.ITEMS).key(key);
    try (PreparedStatement put =
        other.prepareStatement(
            "INSERT INTO " + Relation.items(table.id()) + " VALUES (?, '', '', ?, 'theirs')")) {
      put.setBytes(1, stored.prefix());
      put.setBytes(2, WriteId.fresh().bytes().array());
      put.executeUpdate();
    }
  }

  /** Calls {@link LockWaits#await} on this table's database. */
  void awaitWaiting(String lockType, int sessions, Future<?> call, String message)
      throws SQLException {
    LockWaits.await(database, lockType, sessions, call, message);
  }

  /**
   * Waits until the only blocked batch has timed out in its group and waits in a transaction of its
   * own.
   */
  void awaitWaitingAlone(Future<?> call) throws SQLException {
    Deadline deadline = defaultDeadline();
    Set<String> transactions = new HashSet<>();
    try (Connection connection = TestServer.connect(database);
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT l.virtualtransaction, now() - l.waitstart > '1 s' FROM pg_locks l"
                    + " JOIN pg_stat_activity a USING (pid)"
                    + " WHERE NOT l.granted AND a.datname = current_database()")) {
      while (!deadline.hasPassed() && !call.isDone()) {
        try (ResultSet row = select.executeQuery()) {
          // A long wait means that the polls missed the first transaction.
          if (row.next()
              && ((transactions.add(row.getString(1)) && transactions.size() > 1)
                  || row.getBoolean(2))) {
            return;
          }
        }
      }
    }
    throw new AssertionError("the batch did not wait for the other session's lock");
  }

  @Override
  public void close() {
    running.close();
    TestServer.dropDatabase(database);
  }
}
