package io.stillpoint.postgres.database;

import io.stillpoint.support.concurrent.CallWatchdog.Call;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** Gives one call access to its borrowed connection. Not thread-safe. */
public final class Session {
  /** Supplies the input of a COPY statement. */
  public interface CopySource {
    /** Writes the rows in the statement's format, without ending the copy. */
    void writeTo(CopyIn copy) throws SQLException;
  }

  private final Connection connection;
  private final Call call;
  private boolean rollbackOnly;

  Session(Connection connection, Call call) {
    this.connection = connection;
    this.call = call;
  }

  /** Prepares a statement whose plan is cached on the connection. The caller must close it. */
  public PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  /** Runs a one-off statement without parameters. */
  public void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Runs {@code COPY FROM STDIN}, streaming the rows to the database. */
  public void copy(String sql, CopySource rows) throws SQLException {
    CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql);
    try {
      rows.writeTo(copy);
      copy.endCopy();
    } finally {
      if (copy.isActive()) {
        copy.cancelCopy();
      }
    }
  }

  /** Creates an array parameter with the given SQL element type. */
  public Array array(String elementType, Object[] elements) throws SQLException {
    return connection.createArrayOf(elementType, elements);
  }

  /** Returns whether cancellation was requested because the call's deadline expired. */
  public boolean isCanceled() {
    return call.isCanceled();
  }

  /** Makes the transaction roll back instead of committing. The work's result is still returned. */
  public void setRollbackOnly() {
    rollbackOnly = true;
  }

  /** Begins a READ COMMITTED transaction, in which each statement takes a new snapshot. */
  public void begin() throws SQLException {
    rollbackOnly = false;
    connection.setAutoCommit(false);
  }

  /** Begins a read-only REPEATABLE READ transaction, whose first query establishes the snapshot. */
  public void beginSnapshot() throws SQLException {
    connection.setAutoCommit(false);
    execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
  }

  boolean isRollbackOnly() {
    return rollbackOnly;
  }

  void commit() throws SQLException {
    call.beginCommit();
    connection.commit();
  }

  void rollback() throws SQLException {
    connection.rollback();
  }
}
