package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the {@linkplain CommitRow commit rows}, each in its own partition. Thread-safe.
 */
record CommitRows(Database database) {
  private static final Cql LIST =
      Cql.plain("list commit rows", "SELECT server, epoch, version, attempts FROM %s");
  private static final Cql SELECT = Cql.plain("read commit row", LIST.text() + " WHERE server = ?");
  private static final Cql REGISTER =
      Cql.lwt(
          "register",
          "INSERT INTO %s (server, epoch, version, attempts) VALUES (?, 0, 0, ?) IF NOT EXISTS");
  private static final Cql DECIDE =
      Cql.lwt("decide", "UPDATE %s SET version = ?, attempts = ? WHERE server = ? IF epoch = ?");
  private static final Cql RAISE =
      Cql.lwt("raise", "UPDATE %s SET epoch = ? WHERE server = ? IF epoch = ?");
  private static final Cql RETIRE =
      Cql.lwt("retire", "DELETE FROM %s WHERE server = ? IF version = ?");

  List<CommitRow> list(Deadline deadline) {
    List<CommitRow> rows = new ArrayList<>();
    database
        .execute(LIST.on(Schema.COMMITS), deadline)
        .currentPage()
        .forEach(row -> rows.add(CommitRow.of(row)));
    return rows;
  }

  /**
   * Returns a row, or null, without disturbing its owner. The result can prove a commit, but not an
   * abort.
   */
  @Nullable CommitRow peek(UUID server, Deadline deadline) {
    return CommitRow.of(database.execute(SELECT.on(Schema.COMMITS, server), deadline).one());
  }

  /** Returns a row with all decisions made so far, or null if it was retired. */
  @Nullable CommitRow read(UUID server, Deadline deadline) {
    return CommitRow.of(
        database
            .retrying(
                deadline,
                () -> database.execute(SELECT.on(Schema.COMMITS, server).serial(), deadline))
            .one());
  }

  /**
   * Adds a row with epoch 0 and returns its new server ID. IDs sort by the time of registration.
   */
  UUID register(Deadline deadline) {
    UUID server = new UUID(System.currentTimeMillis(), UUID.randomUUID().getLeastSignificantBits());
    database.execute(
        REGISTER.on(Schema.COMMITS, server, CommitRow.encodeList(List.of())), deadline);
    return server;
  }

  /**
   * Replaces the list of batches, or returns false if the epoch has ended. One cell avoids a
   * tombstone per batch.
   */
  boolean decide(UUID server, long epoch, long version, List<Bytes> batches, Deadline deadline) {
    Bytes list = CommitRow.encodeList(batches);
    return database
        .execute(DECIDE.on(Schema.COMMITS, version, list, server, epoch), deadline)
        .wasApplied();
  }

  /** Ends an epoch unless it has already ended. */
  void raise(UUID server, long epoch, Deadline deadline) {
    database.retrying(
        deadline,
        () -> database.execute(RAISE.on(Schema.COMMITS, epoch + 1, server, epoch), deadline));
  }

  /** Deletes a row whose batches are all finished, unless its owner has written it since. */
  void retire(CommitRow row, Deadline deadline) {
    database.execute(RETIRE.on(Schema.COMMITS, row.server(), row.version()), deadline);
  }
}
