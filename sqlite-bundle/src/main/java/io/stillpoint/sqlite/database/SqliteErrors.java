package io.stillpoint.sqlite.database;

import java.nio.file.Path;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Classifies SQLite errors by result code, never by message text (SQLite documentation, "Result and
 * Error Codes").
 */
public final class SqliteErrors {
  private static final int PRIMARY_CODE_MASK = 0xFF;

  private SqliteErrors() {}

  /** Returns the primary result code, or SQLITE_ERROR if the exception has none. */
  public static int code(SQLException e) {
    if (e instanceof SQLiteException sqlite) {
      return sqlite.getResultCode().code & PRIMARY_CODE_MASK;
    }
    return e.getErrorCode() == 0
        ? SQLiteErrorCode.SQLITE_ERROR.code
        : e.getErrorCode() & PRIMARY_CODE_MASK;
  }

  private static boolean is(SQLException e, SQLiteErrorCode code) {
    return code(e) == code.code;
  }

  /**
   * Returns whether SQLite gave up on a statement because the schema changed each time it prepared
   * it.
   */
  static boolean isSchemaChange(SQLException e) {
    return is(e, SQLiteErrorCode.SQLITE_SCHEMA);
  }

  /** Returns whether an abort or a deadline interrupted the statement. */
  public static boolean isInterrupt(SQLException e) {
    return is(e, SQLiteErrorCode.SQLITE_INTERRUPT);
  }

  /**
   * Returns whether the database must be reopened before further use, because a failed write or
   * sync leaves the file in an unknown state (OPS-9).
   */
  public static boolean isFatal(SQLException e) {
    return is(e, SQLiteErrorCode.SQLITE_IOERR)
        || is(e, SQLiteErrorCode.SQLITE_FULL)
        || is(e, SQLiteErrorCode.SQLITE_READONLY)
        || is(e, SQLiteErrorCode.SQLITE_CANTOPEN)
        || isCorruption(e);
  }

  /**
   * Returns whether SQLite may have rolled back the whole transaction (SQLite documentation,
   * "Response To Errors Within A Transaction").
   */
  public static boolean endsTransaction(SQLException e) {
    return isFatal(e)
        || isInterrupt(e)
        || is(e, SQLiteErrorCode.SQLITE_NOMEM)
        || is(e, SQLiteErrorCode.SQLITE_BUSY);
  }

  /** Returns whether the file is corrupt or is not a database. */
  public static boolean isCorruption(SQLException e) {
    return is(e, SQLiteErrorCode.SQLITE_CORRUPT) || is(e, SQLiteErrorCode.SQLITE_NOTADB);
  }

  /**
   * Returns whether a failed COMMIT may have written its commit record to the WAL, in which case
   * the transaction can appear after a restart. That is impossible on a full disk, because the
   * commit record is written last.
   */
  public static boolean leavesCommitUnknown(SQLException e) {
    return !is(e, SQLiteErrorCode.SQLITE_FULL)
        && !is(e, SQLiteErrorCode.SQLITE_BUSY)
        && !is(e, SQLiteErrorCode.SQLITE_READONLY);
  }

  /** Returns a message that tells the operator what happened and what to do. */
  public static String describe(SQLException e, @Nullable Path database) {
    if (is(e, SQLiteErrorCode.SQLITE_FULL)) {
      return "The disk holding "
          + database
          + " is full: free some space. Service resumes automatically.";
    }
    if (is(e, SQLiteErrorCode.SQLITE_READONLY)) {
      return database + " cannot be written: check its mode and whether its disk is read-only.";
    }
    if (isCorruption(e)) {
      return database + " is damaged or is not a SQLite database: restore it from a backup.";
    }
    if (is(e, SQLiteErrorCode.SQLITE_CANTOPEN)) {
      return database + " cannot be opened: check the folder's owner and mode.";
    }
    if (is(e, SQLiteErrorCode.SQLITE_IOERR)) {
      return "The disk holding "
          + database
          + " failed ("
          + e.getMessage()
          + "): check the disk and the system log.";
    }
    return "SQLite error on " + database + ": " + e.getMessage();
  }
}
