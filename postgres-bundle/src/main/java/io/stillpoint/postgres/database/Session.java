package io.stillpoint.postgres.database;

import io.stillpoint.support.concurrent.CallWatchdog.Call;
import io.stillpoint.support.coordination.SqlSession;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.jdbc.PgConnection;

/** Gives one call access to its borrowed connection. Not thread-safe. */
public final class Session implements SqlSession {
  /** Supplies the input of a COPY statement. */
  public interface CopySource {
    /** Writes the rows in the statement's format, without ending the copy. */
    void writeTo(CopyIn copy) throws SQLException;
  }

  private final Connection connection;
  private final Call call;
  private boolean rollbackOnly;
  private boolean mayPipelineCommit;
  private boolean commitSent;

  Session(Connection connection, Call call) {
    this.connection = connection;
    this.call = call;
  }

  /** Prepares a statement whose plan is cached on the connection. The caller must close it. */
  public PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  /** Prepares one statement and binds its parameters. The caller must close it. */
  public PreparedStatement prepare(Sql sql) throws SQLException {
    return sql.prepare(connection);
  }

  /**
   * Prepares statements, separated by semicolons, that share a round trip within an open
   * transaction. The caller must close the result.
   */
  public PreparedStatement preparePipeline(Sql sql) throws SQLException {
    // To force binary results, pgjdbc describes statements in advance, and then confuses the
    // columns of several queries. Without that, results are binary from the second execution.
    PgConnection driver = connection.unwrap(PgConnection.class);
    int threshold = driver.getPrepareThreshold();
    boolean forceBinary = driver.getForceBinary();
    driver.setPrepareThreshold(1);
    driver.setForceBinary(false);
    try {
      return sql.prepare(connection);
    } finally {
      driver.setPrepareThreshold(threshold);
      driver.setForceBinary(forceBinary);
    }
  }

  /**
   * Runs the last statements of a transaction. Sends COMMIT in the same round trip where that is
   * safe, so the work must return immediately afterward.
   *
   * @param sql statements that each end with a semicolon
   */
  public void executeLast(Sql sql) throws SQLException {
    try (PreparedStatement statements =
        preparePipeline(mayPipelineCommit ? sql.append("COMMIT") : sql)) {
      commitSent = mayPipelineCommit;
      statements.execute();
      if (commitSent && isCanceled()) {
        // A synchronous standby may have been configured moments ago.
        requireReplicated(statements.getWarnings());
      }
    }
  }

  @Override
  public <T> T withStatement(String sql, SqlFunction<PreparedStatement, T> work)
      throws SQLException {
    try (PreparedStatement statement = prepare(sql)) {
      return work.apply(statement);
    }
  }

  /** Runs a one-off statement without parameters. */
  public void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /**
   * Fails if the session has ended, and its locks with it. Call it where those locks protect work
   * on another connection, which may have outlived this one's {@link SessionLease}.
   */
  public void requireLocksHeld() throws SQLException {
    execute("SELECT 1");
  }

  /**
   * Applies the lease between transactions too, as a session-level lock needs. Do not reuse the
   * connection.
   */
  public void leaseBetweenTransactions() throws SQLException {
    execute(
        "SELECT set_config('idle_session_timeout', current_setting('idle_in_transaction_session_timeout'), false)");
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

  /** Creates a {@code text[]} parameter. */
  public Array textArray(Collection<String> elements) throws SQLException {
    return array("text", elements.toArray());
  }

  /** Runs a query for one Boolean. Returns false if there is no row or the value is NULL. */
  public boolean isTrue(String sql, Object... parameters) throws SQLException {
    return find(sql, row -> row.getBoolean(1), parameters).orElse(false);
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

  void allowPipelinedCommit() {
    mayPipelineCommit = true;
  }

  boolean isCommitSent() {
    return commitSent;
  }

  void commit() throws SQLException {
    call.beginCommit();
    commitSent = true;
    connection.clearWarnings();
    // The driver sends nothing if the transaction has already ended.
    connection.commit();
    requireReplicated(connection.getWarnings());
    // Spare the lease its rollback and the timer for it.
    connection.setAutoCommit(true);
  }

  /**
   * If anyone cancels a commit's wait for a synchronous standby, PostgreSQL reports success with a
   * warning. A failover could still lose that commit.
   */
  private static void requireReplicated(@Nullable SQLWarning warning) throws SQLException {
    if (warning != null) {
      throw new SQLException(warning.getMessage(), SqlErrors.TRANSACTION_RESOLUTION_UNKNOWN);
    }
  }

  void rollback() throws SQLException {
    connection.rollback();
  }
}
