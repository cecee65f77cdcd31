package io.stillpoint.postgres.database;

import java.io.PrintWriter;
import java.lang.reflect.Field;
import java.net.SocketException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Properties;
import java.util.logging.Logger;
import javax.net.ssl.SSLSocket;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Opens and configures connections to one database. It calls the driver directly, because the
 * driver's own data sources use the JVM-wide {@code DriverManager}, which would leak the class
 * loader of an uninstalled bundle.
 */
final class ConnectionFactory implements DataSource {
  static {
    try {
      // The driver registers itself with DriverManager when its class is initialized.
      if (Driver.isRegistered()) {
        Driver.deregister();
      }
    } catch (SQLException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /**
   * Forces index scans and generic plans. Statements look rows up by key, and relations start empty
   * and without statistics. The planner would otherwise cache a sequential scan that becomes slow
   * as the relation grows.
   */
  private static final String PLANNER_OPTIONS =
      "SET jit = off; SET enable_seqscan = off; SET enable_bitmapscan = off;"
          + " SET enable_sort = off; SET enable_hashjoin = off; SET enable_mergejoin = off;"
          + " SET max_parallel_workers_per_gather = 0; SET plan_cache_mode = force_generic_plan";

  /**
   * Overrides idle timeouts of the database or role. They would terminate the snapshot of a slow
   * export or swap, and the connection that holds the membership lock.
   */
  private static final String NO_IDLE_TIMEOUTS =
      "SET idle_in_transaction_session_timeout = 0; SET idle_session_timeout = 0";

  /** Lets PostgreSQL detect a failed client machine and release its locks promptly. */
  private static final String KEEPALIVES =
      "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3";

  /** Disables the timeout added in PostgreSQL 17. Older versions would reject a SET. */
  private static final String NO_TRANSACTION_TIMEOUT =
      "SELECT set_config('transaction_timeout', '0', false)"
          + " WHERE current_setting('transaction_timeout', true) IS NOT NULL";

  /**
   * Ends a running statement, and releases its locks, within a second of the client disconnecting.
   * Some platforms do not support it.
   */
  private static final String DETECT_DEAD_CLIENT = "SET client_connection_check_interval = 500";

  /**
   * Sets what writes depend on, regardless of the database's defaults. Commits are synchronous, so
   * that acknowledged writes survive a crash; any level other than {@code off} is kept. Isolation
   * is READ COMMITTED, so that a transaction that waited for a lock sees the previous holder's
   * changes. Both are set even if they already match, because the session would otherwise follow a
   * configuration reload.
   */
  private static final String DURABILITY_AND_ISOLATION =
      "SELECT set_config('synchronous_commit',"
          + " coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), false),"
          + " set_config('default_transaction_isolation', 'read committed', false)";

  private static final String LOGIN_TIMEOUT_SECONDS = "5";

  private final Driver driver = new Driver();
  private final Address address;
  private final String application;

  /** The identity of the database that this server joined, or null before it has joined. */
  private volatile @Nullable String identity;

  ConnectionFactory(String instance, Address address) {
    this.address = address;
    application = "stillpoint " + instance;
  }

  /** Restricts new pooled connections to the database with this {@link DatabaseIdentity}. */
  void expectIdentity(String newIdentity) {
    identity = newIdentity;
  }

  /**
   * Opens a connection for the pool.
   *
   * @throws SQLException with SQLSTATE class 08 if the database has been replaced since this server
   *     joined it
   */
  @Override
  public Connection getConnection() throws SQLException {
    Connection connection = connect();
    try {
      DatabaseIdentity.require(connection, identity);
      return clearNetworkTimeout(connection);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** Opens a connection without checking the database's identity. */
  Connection open() throws SQLException {
    return clearNetworkTimeout(connect());
  }

  /**
   * Closes a connection at once, from any thread. Unless its linger time is zero, a TLS socket
   * waits in {@code close} for a thread that is blocked in sending, as to a frozen host. The driver
   * has no accessor for the socket.
   */
  static void abort(PgConnection connection) throws SQLException {
    try {
      Field stream = QueryExecutorBase.class.getDeclaredField("pgStream");
      stream.setAccessible(true);
      if (((PGStream) stream.get(connection.getQueryExecutor())).getSocket()
          instanceof SSLSocket tls) {
        tls.setSoLinger(true, 0);
      }
    } catch (SocketException e) {
      // It is closed already.
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of the PostgreSQL driver", e);
    }
    connection.abort(Runnable::run);
  }

  /** Removes the timeout used during setup. Each call is limited by its own deadline instead. */
  private static Connection clearNetworkTimeout(Connection connection) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, 0);
    return connection;
  }

  /** Opens a connection whose network timeout is still the login timeout. */
  private Connection connect() throws SQLException {
    Connection connection = logIn(PreferQueryMode.EXTENDED);
    try (Statement statement = connection.createStatement()) {
      // Not sent as startup parameters, which PgBouncer rejects or discards.
      statement.execute(
          String.join(
              "; ",
              "SET search_path = '" + address.schema() + "'",
              PLANNER_OPTIONS,
              NO_IDLE_TIMEOUTS,
              KEEPALIVES));
      statement.execute(DURABILITY_AND_ISOLATION);
      try {
        statement.execute(NO_TRANSACTION_TIMEOUT + "; " + DETECT_DEAD_CLIENT);
      } catch (SQLException e) {
        if (!SqlErrors.isInvalidValue(e)) {
          throw e;
        }
        // The unsupported setting rolled back both statements.
        statement.execute(NO_TRANSACTION_TIMEOUT);
      }
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Opens a connection that changes no settings and leaves no prepared statements in its session.
   */
  Connection openStateless() throws SQLException {
    return logIn(PreferQueryMode.SIMPLE);
  }

  private Connection logIn(PreferQueryMode queryMode) throws SQLException {
    String password = address.resolvePassword();
    Properties properties = new Properties();
    properties.setProperty("user", address.user());
    if (password != null) {
      properties.setProperty("password", password);
    }
    properties.setProperty("sslmode", address.sslMode());
    if (!address.sslRootCertificate().isEmpty()) {
      properties.setProperty("sslrootcert", address.sslRootCertificate());
    }
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("ApplicationName", application);
    properties.setProperty("preferQueryMode", queryMode.value());
    // Use server-side prepared statements and binary transfer from the first execution.
    properties.setProperty("prepareThreshold", "-1");
    properties.setProperty("binaryTransfer", "true");
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("connectTimeout", "3");
    properties.setProperty("loginTimeout", LOGIN_TIMEOUT_SECONDS);
    // Limit the setup statements too. If the host failed during one, the pool's only connecting
    // thread would hang.
    properties.setProperty("socketTimeout", LOGIN_TIMEOUT_SECONDS);
    properties.setProperty("cancelSignalTimeout", "1");
    return driver.connect(
        "jdbc:postgresql://"
            + (address.host().contains(":") ? "[" + address.host() + "]" : address.host())
            + ":"
            + address.port()
            + "/"
            + URLEncoder.encode(address.database(), StandardCharsets.UTF_8),
        properties);
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException("credentials come from the instance's configuration");
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(PrintWriter out) {}

  @Override
  public void setLoginTimeout(int seconds) {}

  @Override
  public int getLoginTimeout() {
    return Integer.parseInt(LOGIN_TIMEOUT_SECONDS);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    throw new SQLException("this data source is not a wrapper");
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return false;
  }
}
