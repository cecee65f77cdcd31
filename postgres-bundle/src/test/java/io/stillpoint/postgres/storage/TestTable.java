package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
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
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;

/** A table on an instance of its own, and another session on the same database. */
final class TestTable implements AutoCloseable {
  private final String database = TestServer.createDatabase();
  private final Started started = Started.serving(TestServer.address(database));
  final StoredTable table;

  TestTable() {
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    table =
        storage()
            .create(new NewTable(TableId.random(), "0", "Test", spaces, Bytes.utf8("v1")), soon());
  }

  static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  static EntryKey key(String partition) {
    return new EntryKey(Bytes.utf8(partition), Bytes.EMPTY);
  }

  StorageEngine storage() {
    return started.instance.storage();
  }

  Change put(EntryKey key) {
    return Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), Bytes.utf8("ours"));
  }

  CommitOutcome commit(Change... changes) {
    return storage()
        .commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(changes)), soon())
        .toCompletableFuture()
        .join();
  }

  Entry read(StoredTable at, EntryKey key) {
    return storage()
        .read(List.of(at.at()), List.of(new ReadKey(at.id(), Spaces.ITEMS, key)), true, soon())
        .get(0);
  }

  /** A setting that every session has from now on. */
  void set(String setting) {
    TestServer.execute(database, "ALTER DATABASE " + database + " SET " + setting);
    TestServer.endSessions(database);
  }

  /** Another session, in a transaction, in our schema. */
  Connection begin() throws SQLException {
    Connection other = TestServer.connect(database);
    other.setSchema("stillpoint");
    other.setAutoCommit(false);
    return other;
  }

  /** Has another session write an entry and keep its transaction open. */
  Connection holding(EntryKey key) throws SQLException {
    Connection other = begin();
    hold(other, table, key);
    return other;
  }

  /** Writes an entry in another session's transaction. */
  static void hold(Connection other, StoredTable table, EntryKey key) throws SQLException {
    StoredKey stored = Relation.of(table.id(), Spaces.ITEMS).key(key);
    try (PreparedStatement put =
        other.prepareStatement(
            "INSERT INTO " + Relation.items(table.id()) + " VALUES (?, '', '', ?, 'theirs')")) {
      put.setBytes(1, stored.prefix());
      put.setBytes(2, WriteId.fresh().bytes().array());
      put.executeUpdate();
    }
  }

  /**
   * Waits until so many sessions of this database wait for a lock of a type.
   *
   * @param call one that must be among them: if it is done, it did not wait
   * @param promise what is broken then, by its ID
   */
  void awaitWaiting(String lockType, int sessions, Future<?> call, String promise)
      throws SQLException {
    LockWaits.await(database, lockType, sessions, call, promise);
  }

  @Override
  public void close() {
    started.close();
    TestServer.dropDatabase(database);
  }
}
