package io.stillpoint.postgres.database;

import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The location and login settings of a database.
 *
 * @param password a reference to the password, resolved for each new connection
 * @param schema the schema that contains the instance's objects; instances that share a database
 *     need different schemas. It must be safe to use in SQL without quoting.
 * @param sslMode the TLS mode, as in libpq
 * @param sslRootCertificate the path of the CA certificate, or an empty string
 */
public record Address(
    String host,
    int port,
    String database,
    String user,
    SecretReference password,
    String schema,
    String sslMode,
    String sslRootCertificate) {
  public Address {
    Objects.requireNonNull(password, "password");
  }

  /**
   * Reads the password, or returns null if none is configured. An unreadable secret is a login
   * failure.
   */
  public @Nullable String resolvePassword() throws SQLException {
    try {
      return password.resolve();
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), SqlErrors.INVALID_AUTHORIZATION, e);
    }
  }

  /** Describes the database, schema, host and port for use in messages. */
  public String location() {
    return "database '" + database + "' (schema " + schema + ") at " + host + ":" + port;
  }
}
