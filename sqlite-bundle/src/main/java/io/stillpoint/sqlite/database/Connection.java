package io.stillpoint.sqlite.database;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.coordination.SqlSession;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.core.CoreStatement;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * Wraps a native SQLite connection and caches its prepared statements. Not thread-safe, except for
 * {@link #interrupt}.
 *
 * <p>Transactions use explicit BEGIN and COMMIT statements. After SQLITE_BUSY, the driver's own
 * transaction mode can report a transaction that does not exist.
 */
public final class Connection implements SqlSession, AutoCloseable {
  /**
   * Cache size. It covers any single table; with many tables, some statements are prepared again.
   */
  private static final int MAX_STATEMENTS = 256;

  /** The page size of new databases. Existing ones keep theirs. */
  private static final int PAGE_SIZE = 4096;

  private static final int WRITER_CACHE_KIB = 16 << 10;
  private static final int READER_CACHE_KIB = 4 << 10;

  /**
   * SQLite VM steps between progress callbacks: microseconds in a query, milliseconds in a copy.
   */
  private static final int PROGRESS_INTERVAL_STEPS = 1_000;

  /** A change of the schema is likely to be followed by another within this time, or by none. */
  private static final Duration SCHEMA_BURST = Duration.ofSeconds(2);

  /** The number of relations and indexes from which parsing the schema takes milliseconds. */
  private static final int LARGE_SCHEMA = 1_000;

  private final SQLiteConnection connection;
  private volatile Deadline schemaSettles = Deadline.after(Duration.ZERO);
  private final Map<String, PreparedStatement> statements =
      new LinkedHashMap<>(64, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, PreparedStatement> eldest) {
          if (size() <= MAX_STATEMENTS) {
            return false;
          }
          closeQuietly(eldest.getValue());
          return true;
        }
      };

  /** Zero until it is first needed. */
  private long pageSize;

  private Connection(SQLiteConnection connection) {
    this.connection = connection;
  }

  /**
   * Opens a read-write connection, creating the file if necessary.
   *
   * @param database null for a new in-memory database
   */
  static Connection openWriter(@Nullable Path database) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setPageSize(PAGE_SIZE);
    config.setBusyTimeout(5_000);
    config.setCacheSize(-WRITER_CACHE_KIB);
    // Otherwise a savepoint's journal spills to a temporary file. Crash recovery never reads it.
    config.setTempStore(SQLiteConfig.TempStore.MEMORY);
    Connection writer = open(database, config);
    try {
      // On macOS, fsync leaves the data in the drive's cache. Other systems ignore these settings.
      // See https://www.sqlite.org/pragma.html#pragma_fullfsync.
      writer.executeOnce("PRAGMA fullfsync=ON");
      writer.executeOnce("PRAGMA checkpoint_fullfsync=ON");
      return writer;
    } catch (SQLException e) {
      writer.close();
      throw e;
    }
  }

  /**
   * Enables WAL mode with a sync per commit. This modifies the file, so validate the file first.
   */
  void enableWal() throws SQLException {
    executeOnce("PRAGMA journal_mode=WAL");
    executeOnce("PRAGMA synchronous=FULL");
    executeOnce("PRAGMA wal_autocheckpoint=0");
    limitLogFile(Checkpointer.RETAINED_BYTES);
  }

  /** Sets the size to which this connection truncates the WAL file when it resets the WAL. */
  void limitLogFile(long bytes) throws SQLException {
    executeOnce("PRAGMA journal_size_limit=" + bytes);
  }

  /** Opens a read-only connection. */
  static Connection openReader(@Nullable Path database) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    config.setCacheSize(-READER_CACHE_KIB);
    config.setBusyTimeout(5_000);
    return open(database, config);
  }

  /**
   * Opens a new in-memory database that exists as long as any connection to it.
   *
   * @param name a unique URI from {@link #memoryUri}
   */
  static Connection openMemory(String name) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setPageSize(PAGE_SIZE);
    config.setCacheSize(-READER_CACHE_KIB);
    config.setOpenMode(SQLiteOpenMode.OPEN_URI);
    return open(name, config);
  }

  /** Returns the URI of an in-memory database that other connections in this process can attach. */
  static String memoryUri(String unique) {
    // The memdb VFS is private to the process and avoids the table locks of shared-cache mode.
    return "file:/" + unique + "?vfs=memdb";
  }

  /**
   * Instantiates the driver's connection class directly. Its DataSource and Driver would register
   * with DriverManager and leak this bundle's class loader.
   */
  private static Connection open(@Nullable Path database, SQLiteConfig config) throws SQLException {
    if (database == null) {
      config.setOpenMode(SQLiteOpenMode.OPEN_URI);
    }
    return open(database == null ? ":memory:" : database.toString(), config);
  }

  private static Connection open(String name, SQLiteConfig config) throws SQLException {
    // Connections are never used concurrently, so SQLite's per-call mutex is unnecessary.
    config.setOpenMode(SQLiteOpenMode.NOMUTEX);
    // Otherwise the driver queries the last row ID after every insert.
    config.setGetGeneratedKeys(false);
    Properties properties = config.toProperties();
    JDBC4Connection connection = new JDBC4Connection("jdbc:sqlite:" + name, name, properties);
    // Stops the driver from trying a BEGIN after every statement. SQLite itself still auto-commits.
    connection.getConnectionConfig().setAutoCommit(false);
    return new Connection(connection);
  }

  /** Returns a cached prepared statement. The caller must not close it. */
  public PreparedStatement prepare(String sql) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null || isNativelyClosed(statement)) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    return statement;
  }

  /**
   * Detects a cached statement that can no longer run. The driver closes the native statement when
   * its execution fails or is interrupted, but {@code isClosed()} still returns false.
   */
  private static boolean isNativelyClosed(PreparedStatement statement) {
    return ((CoreStatement) statement).pointer.isClosed();
  }

  @Override
  public <T> T withStatement(String sql, SqlFunction<PreparedStatement, T> work)
      throws SQLException {
    return work.apply(prepare(sql));
  }

  /** Runs a cached statement that has no parameters or results. */
  public void execute(String sql) throws SQLException {
    prepare(sql).execute();
  }

  /** Creates or drops a relation. */
  public void changeSchema(String sql) throws SQLException {
    executeOnce(sql);
    if (queryLong("SELECT count(*) FROM sqlite_schema") >= LARGE_SCHEMA) {
      schemaSettles = Deadline.after(SCHEMA_BURST);
    }
  }

  /** Returns whether this connection has just changed a large schema. Thread-safe. */
  boolean isChangingLargeSchema() {
    return !schemaSettles.hasPassed();
  }

  /** Runs a statement without caching it. */
  public void executeOnce(String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.execute();
    }
  }

  /**
   * Installs a callback that SQLite invokes periodically on the thread running a statement.
   *
   * @param shouldContinue returns false to fail the statement with SQLITE_INTERRUPT
   */
  public void setProgressHandler(BooleanSupplier shouldContinue) throws SQLException {
    ProgressHandler.setHandler(
        connection,
        PROGRESS_INTERVAL_STEPS,
        new ProgressHandler() {
          @Override
          protected int progress() {
            return shouldContinue.getAsBoolean() ? 0 : 1;
          }
        });
  }

  /** Returns the first column of a query's first row, or 0 if there are no rows. */
  public long queryLong(String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? rows.getLong(1) : 0;
    }
  }

  /** Returns the database's page size in bytes. */
  long pageSize() throws SQLException {
    if (pageSize == 0) {
      pageSize = queryLong("PRAGMA page_size");
    }
    return pageSize;
  }

  /** Rolls back. Returns false if no transaction was open or the rollback failed. */
  public boolean rollback() {
    try {
      execute("ROLLBACK");
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  /** Fails the running statement, if any, with SQLITE_INTERRUPT. Thread-safe. */
  public void interrupt() {
    try {
      connection.getDatabase().interrupt();
    } catch (SQLException e) {
      // The connection is already closed, so nothing is running.
    }
  }

  private static void closeQuietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      // The handle is released with its connection, or when the process exits.
    }
  }

  @Override
  public void close() {
    statements.values().forEach(Connection::closeQuietly);
    statements.clear();
    closeQuietly(connection);
  }
}
