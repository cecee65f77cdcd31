package io.stillpoint.sqlite.database;

import io.stillpoint.support.coordination.EpochMark;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.UUID;

/**
 * Raises the epoch when a database is opened, before anything can be issued under it (COORD-7): 1 +
 * the larger of the one inside and the mark beside it. A restore rewinds the one inside.
 */
final class RecoveryEpoch {
  private RecoveryEpoch() {}

  private static Path markOf(Path database) {
    return database.resolveSibling(database.getFileName() + "-epoch");
  }

  /**
   * Refuses to begin a database anew where the mark says that there was one: what it held is not
   * there, and an empty one in its place would hide that.
   *
   * @param path where the database is missing, or empty
   * @throws DatabaseException if there was one; the sentence has the next step
   */
  static void requireNoneBefore(Path path) throws DatabaseException {
    Path mark = markOf(path);
    if (Files.exists(mark)) {
      Path saved = FileWatch.saved(path);
      throw new DatabaseException(
          path
              + " is "
              + (Files.exists(path) ? "empty" : "missing")
              + ", but its mark says that there was a database: put it back"
              + (Files.exists(saved) ? " (a server saved it in " + saved + ")" : ", or a copy")
              + "; or, to begin anew, remove "
              + mark
              + ".",
          true,
          null);
    }
  }

  /**
   * Raises it.
   *
   * @param path null for a new in-memory database, which nothing restores
   */
  static void raise(Connection connection, Path path) throws SQLException, DatabaseException {
    long inside = connection.number("SELECT number FROM recovery_epoch");
    EpochMark mark = path == null ? null : new EpochMark(markOf(path));
    long next;
    try {
      next = 1 + Math.max(inside, mark == null ? 0 : mark.read());
      if (mark != null) {
        // First: who is killed between the two leaves a mark that is too high, and nothing worse.
        mark.write(next);
      }
    } catch (IOException e) {
      throw new DatabaseException(e.getMessage(), e instanceof StreamCorruptedException, e);
    }
    PreparedStatement update =
        connection.prepare(
            "INSERT OR REPLACE INTO recovery_epoch (one, number, incarnation) VALUES (1, ?, ?)");
    update.setLong(1, next);
    update.setString(2, UUID.randomUUID().toString());
    update.executeUpdate();
  }
}
