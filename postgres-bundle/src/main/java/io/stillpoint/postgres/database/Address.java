package io.stillpoint.postgres.database;

import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The validated location and login settings of a database.
 *
 * @param password a reference to the password, resolved for each new connection
 * @param schema the schema that contains the instance's objects; instances that share a database
 *     need different schemas
 * @param sslMode one of {@link #SSL_MODES}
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
  public static final Set<String> SSL_MODES =
      Set.of("disable", "prefer", "require", "verify-ca", "verify-full");

  /** Matches a host name, an IPv4 address, or an IPv6 address with an optional zone ID. */
  private static final Pattern HOST = Pattern.compile("[^\\s/?@:]+|[0-9A-Fa-f:.]+(%\\w+)?");

  /** Matches a short identifier that is safe to use in SQL without quoting. */
  private static final Pattern SCHEMA = Pattern.compile("[a-z_][a-z0-9_]{0,39}");

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names the key and the
   *     allowed values
   */
  public Address {
    Objects.requireNonNull(password, "password");
    if (!HOST.matcher(host).matches()) {
      // Do not echo the value: it may be a connection URL that contains a password.
      throw new IllegalArgumentException(
          "host must be a host name or IP address: set port, database, user and password "
              + "with their own keys");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port=" + port + ": use 1 to 65535");
    }
    if (database.isEmpty()) {
      throw new IllegalArgumentException(
          "database is missing: set it to the name of an existing database");
    }
    if (user.isEmpty()) {
      throw new IllegalArgumentException("user is missing: set it to the role to log in as");
    }
    if (!SCHEMA.matcher(schema).matches()) {
      throw new IllegalArgumentException(
          "schema='" + schema + "': use 1 to 40 lower-case letters, digits and '_'");
    }
    if (!SSL_MODES.contains(sslMode)) {
      throw new IllegalArgumentException(
          "sslMode='" + sslMode + "': use disable, prefer, require, verify-ca or verify-full");
    }
  }

  /**
   * Reads the password, or returns null if none is configured. An unreadable secret is a login
   * failure.
   */
  public String resolvePassword() throws SQLException {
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
