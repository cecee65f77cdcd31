package io.stillpoint.postgres.database;

import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.coordination.EpochMark;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Raises the recovery epoch when a joining server is alone or detects a restore (COORD-7). A
 * restore shows as a changed {@link DatabaseIdentity}, or as an epoch mark above the stored epoch.
 * The new epoch exceeds both the stored epoch and the mark.
 *
 * <p>Reading the epoch needs no lock. Every write guarded by a fencing token holds a lock on {@code
 * owners} or {@code jobs} before it takes its snapshot, and raising the epoch locks both tables
 * exclusively. Writes that saw the old epoch therefore finish first, and later writes see the new
 * one.
 */
final class RecoveryEpoch {
  private static final String RAISE =
      "INSERT INTO recovery_epoch (one, number, incarnation, identity) VALUES (true, ?, ?, ?)"
          + " ON CONFLICT (one) DO UPDATE SET number = excluded.number,"
          + " incarnation = excluded.incarnation, identity = excluded.identity";

  private RecoveryEpoch() {}

  /**
   * Raises the epoch if necessary, or else advances the mark to the stored epoch. Runs its own
   * transaction.
   *
   * @param alone whether no other server holds the membership lock
   * @param mark the epoch mark, or null
   */
  static void raiseIfNeeded(
      Connection connection, String identity, boolean alone, @Nullable EpochMark mark)
      throws SQLException, DatabaseException {
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      long storedEpoch = 0;
      boolean sameDatabase = false;
      try (ResultSet row =
          statement.executeQuery("SELECT number, identity FROM recovery_epoch FOR UPDATE")) {
        if (row.next()) {
          storedEpoch = row.getLong(1);
          sameDatabase = row.getString(2).equals(identity);
        }
      }
      long markedEpoch = mark == null ? 0 : mark.read();
      if (alone || !sameDatabase || markedEpoch > storedEpoch) {
        raise(connection, 1 + Math.max(storedEpoch, markedEpoch), identity, mark);
      } else if (mark != null && markedEpoch < storedEpoch) {
        mark.write(storedEpoch);
      }
      connection.commit();
    } catch (IOException e) {
      connection.rollback();
      throw new DatabaseException(Failures.message(e), false, e);
    } catch (SQLException e) {
      connection.rollback();
      throw e;
    } finally {
      connection.setAutoCommit(true);
    }
  }

  private static void raise(
      Connection connection, long next, String identity, @Nullable EpochMark mark)
      throws SQLException, IOException {
    if (mark != null) {
      // Write the mark first. A crash then leaves it too high, which is harmless.
      mark.write(next);
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute("LOCK TABLE owners, jobs IN EXCLUSIVE MODE");
    }
    try (PreparedStatement raise = connection.prepareStatement(RAISE)) {
      raise.setLong(1, next);
      raise.setString(2, UUID.randomUUID().toString());
      raise.setString(3, identity);
      raise.executeUpdate();
    }
  }
}
