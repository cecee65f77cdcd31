package io.stillpoint.sqlite.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that an open database or its write-ahead log (WAL) was deleted, replaced or truncated,
 * and rescues the data. SQLite keeps using an unlinked file, so acknowledged writes would vanish
 * when it closes. Until then the data is still reachable through the open connections.
 *
 * <p>{@link #check} is thread-safe. {@link #rescue} needs exclusive use of its connection.
 */
final class FileMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(FileMonitor.class);

  /** What happened to the files. */
  enum Loss {
    /** The database path no longer exists. */
    DELETED("deleted"),
    /** The database path now refers to a different file. */
    REPLACED("replaced by another file"),
    /** The file shrank. This server never shrinks it, but another program's VACUUM does. */
    TRUNCATED("truncated"),
    /** The database file is intact, but the WAL was deleted or replaced. */
    WAL_LOST("separated from its WAL, which was deleted or replaced,");

    private final String description;

    Loss(String description) {
      this.description = description;
    }
  }

  private final Path database;
  private final Path log;
  private final Object databaseKey;
  private final Object logKey;
  private long length;
  private @Nullable Loss loss;

  /**
   * Records the identity of the files.
   *
   * @param database an open database that has been written in WAL mode, so that its WAL exists
   */
  FileMonitor(Path database) throws IOException {
    this.database = database;
    log = database.resolveSibling(database.getFileName() + "-wal");
    BasicFileAttributes current = attributes(database);
    databaseKey = current.fileKey();
    length = current.size();
    logKey = attributes(log).fileKey();
  }

  private static BasicFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class);
  }

  /** Returns the first loss detected since the files were opened, or null. */
  synchronized @Nullable Loss check() {
    if (loss == null) {
      loss = compare();
    }
    return loss;
  }

  private Loss detectedLoss() {
    Loss detected = check();
    if (detected == null) {
      throw new IllegalStateException("the files of " + database + " have not been lost");
    }
    return detected;
  }

  private @Nullable Loss compare() {
    try {
      BasicFileAttributes current = attributes(database);
      if (!Objects.equals(current.fileKey(), databaseKey)) {
        return Loss.REPLACED;
      }
      if (current.size() < length) {
        return Loss.TRUNCATED;
      }
      length = current.size();
    } catch (NoSuchFileException e) {
      return Loss.DELETED;
    } catch (IOException e) {
      // A temporary I/O error is not evidence of a loss.
      return null;
    }
    try {
      return Objects.equals(attributes(log).fileKey(), logKey) ? null : Loss.WAL_LOST;
    } catch (NoSuchFileException e) {
      return Loss.WAL_LOST;
    } catch (IOException e) {
      return null;
    }
  }

  /** Describes the detected loss, as the opening clause of a message. */
  String describeLoss() {
    return database + " was " + detectedLoss().description + " while it was open";
  }

  /** Returns the status message to show during {@link #rescue}, which can take a long time. */
  String rescueNotice() {
    return describeLoss()
        + (check() == Loss.TRUNCATED
            ? ". It is being checked and will be saved if intact; do not stop the server."
            : ". Its data is being saved; do not stop the server.");
  }

  /**
   * Saves the data that is still reachable after a loss.
   *
   * @param connection an idle connection to this database
   * @return instructions for the operator, or null if no action is needed
   */
  @Nullable String rescue(Connection connection) {
    return switch (detectedLoss()) {
      case WAL_LOST -> checkpoint(connection);
      case TRUNCATED -> saveIfIntact(connection);
      case DELETED, REPLACED -> save(connection, "All its data", "restore it from a backup.");
    };
  }

  /**
   * Saves a truncated database if it passes an integrity check. Another program's VACUUM shrinks
   * the file without losing data, so restoring a backup would needlessly lose writes. Simply
   * reopening is unsafe: after a real truncation, some pages may exist only in the WAL.
   */
  private String saveIfIntact(Connection connection) {
    if (isIntact(connection)) {
      // The check misses a zeroed tail of a large value. The entry's checksum catches that on read.
      return save(
          connection,
          "It passes SQLite's quick check, and its data",
          "restart the server; restore a backup only if the database does not open.");
    }
    return describeLoss()
        + " and does not pass SQLite's quick check"
        + stopInstructions()
        + "and restore the database from a backup.";
  }

  /**
   * Returns the first recovery steps. SQLite would apply a leftover WAL to the restored database.
   */
  private String stopInstructions() {
    return ": stop the server, remove " + log.getFileName() + " if it exists, ";
  }

  /**
   * Runs an integrity check. Truncated pages read as zeros, which a copy would otherwise preserve.
   */
  private static boolean isIntact(Connection connection) {
    try {
      // Drop the page cache so that the check reads the file.
      connection.executeOnce("PRAGMA shrink_memory");
      try (ResultSet rows = connection.prepare("PRAGMA quick_check(1)").executeQuery()) {
        return rows.next() && "ok".equals(rows.getString(1));
      }
    } catch (SQLException e) {
      return false;
    }
  }

  private @Nullable String checkpoint(Connection connection) {
    try {
      Checkpointer.Progress copied = Checkpointer.passive(connection);
      if (copied.isComplete()) {
        return null;
      }
      return describeLoss()
          + ", and only part of the WAL was recovered: restore the database from a backup.";
    } catch (SQLException e) {
      return describeLoss()
          + ", and the WAL cannot be recovered ("
          + e.getMessage()
          + "): restore the database from a backup.";
    }
  }

  /**
   * Copies the database to a rescue file and returns instructions for the operator.
   *
   * @param content the subject of the success message
   * @param fallbackAdvice the advice to give if the copy fails
   */
  private String save(Connection connection, String content, String fallbackAdvice) {
    Path saved = unusedRescuePath();
    try {
      long _ = CopyFile.write(saved, part -> CopyFile.vacuumInto(connection, part));
      return describeLoss()
          + ". "
          + content
          + " is saved in "
          + saved
          + stopInstructions()
          + "move the saved file to "
          + database.getFileName()
          + ", and start the server.";
    } catch (IOException | SQLException e) {
      return describeLoss()
          + ", and its data cannot be saved in the same folder ("
          + e
          + "): "
          + fallbackAdvice;
    }
  }

  /**
   * Deletes the WAL of a deleted or replaced database, after the last connection has closed. SQLite
   * leaves it behind, and would apply it to the next database at that path.
   */
  void removeLog() {
    try {
      if ((check() == Loss.DELETED || check() == Loss.REPLACED)
          && Objects.equals(attributes(log).fileKey(), logKey)) {
        Files.delete(log);
        Files.deleteIfExists(database.resolveSibling(database.getFileName() + "-shm"));
      }
    } catch (NoSuchFileException e) {
      // The WAL was deleted along with the database.
    } catch (IOException e) {
      LOG.error("Cannot delete {}; remove it before restoring the database: {}", log, e.toString());
    }
  }

  private Path unusedRescuePath() {
    Path candidate = rescuePath(database);
    for (int number = 2; Files.exists(candidate); number++) {
      candidate = database.resolveSibling(rescuePath(database).getFileName() + "-" + number);
    }
    return candidate;
  }

  /** Returns the path of a database's first rescue file. Later ones get a numeric suffix. */
  static Path rescuePath(Path database) {
    return database.resolveSibling(database.getFileName() + "-saved");
  }
}
