package io.stillpoint.sqlite.database;

import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.coordination.EpochMark;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Increments the recovery epoch when a database is opened, before any token is issued (COORD-7).
 * The new epoch exceeds both the stored one and the one in the marker file, because a restore
 * rewinds the stored one.
 */
final class RecoveryEpoch {
  private RecoveryEpoch() {}

  private static Path markerPath(Path database) {
    return database.resolveSibling(database.getFileName() + "-epoch");
  }

  /**
   * Prevents creating a new database where an epoch marker shows that one existed. An empty
   * replacement would hide the data loss.
   *
   * @param path the missing or empty database
   * @throws DatabaseException with instructions for the operator, if the marker exists
   */
  static void requireNoEarlierDatabase(Path path) throws DatabaseException {
    requireNoEarlierDatabase(path, " To start empty, run recover.");
  }

  static void requireNoEarlierDatabase(Path path, String advice) throws DatabaseException {
    Path mark = markerPath(path);
    if (Files.exists(mark)) {
      Path saved = FileMonitor.rescuePath(path);
      throw new DatabaseException(
          path
              + " is "
              + (Files.exists(path) ? "empty" : "missing")
              + ", but its epoch marker shows that a database existed: restore it"
              + (Files.exists(saved) ? " (a server saved it in " + saved + ")" : " from a backup")
              + ", and restart."
              + advice,
          () -> Files.deleteIfExists(mark));
    }
  }

  /**
   * Stores the next epoch.
   *
   * @param path null for an in-memory database, which cannot be restored and needs no marker
   */
  static void increment(Connection connection, @Nullable Path path)
      throws SQLException, DatabaseException {
    long stored = connection.queryLong("SELECT number FROM recovery_epoch");
    EpochMark mark = path == null ? null : new EpochMark(markerPath(path));
    long next;
    try {
      next = 1 + Math.max(stored, mark == null ? 0 : mark.read());
      if (mark != null) {
        // Write the marker first: a crash in between only leaves it too high, which is harmless.
        mark.write(next);
      }
    } catch (StreamCorruptedException e) {
      Path damaged = markerPath(Objects.requireNonNull(path));
      // A number may then repeat, but the random incarnation still fences the earlier tokens.
      throw new DatabaseException(
          damaged + " is damaged. If the database is the right one, run recover.",
          () -> Files.deleteIfExists(damaged));
    } catch (IOException e) {
      throw new DatabaseException(Failures.message(e), false, e);
    }
    connection.update(
        "INSERT OR REPLACE INTO recovery_epoch (one, number, incarnation) VALUES (1, ?, ?)",
        next,
        UUID.randomUUID().toString());
  }
}
