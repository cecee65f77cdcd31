package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Path;
import java.util.List;

/**
 * Parses an instance's configuration file. The defaults must match {@link PostgresConfiguration}.
 */
final class SettingsParser {
  private static final List<String> CATALOG_KEYS =
      List.of("catalogHost", "catalogPort", "catalogUser", "catalogPassword", "catalogConnections");

  private SettingsParser() {}

  /**
   * Parses and validates the settings.
   *
   * @param dataFolder the server's data folder, which holds the epoch mark; may be null
   * @throws IllegalArgumentException if a value is invalid; the message names the key and the
   *     allowed values
   */
  static Settings parse(InstanceConfiguration values, Path dataFolder) {
    String instance = values.text("instance", "");
    Address address =
        new Address(
            values.text("host", "localhost"),
            values.number("port", 5432),
            values.text("database", ""),
            values.text("user", ""),
            SecretReference.parse("password", values.text("password", "")),
            values.text("schema", "stillpoint"),
            values.text("sslMode", "prefer"),
            values.text("sslRootCertificate", ""));
    return new Settings(
        instance,
        address,
        parseCatalog(values, address),
        values.number("connections", 10),
        values.number("catalogConnections", 10),
        values.millis("controlPlaneDelay", InstanceSettings.DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", InstanceSettings.DEFAULT_CONCURRENCY),
        dataFolder == null ? null : dataFolder.resolve("data").resolve(instance + "-epoch"));
  }

  /**
   * Returns the address of the catalog database, or null if there is none. Unset keys default to
   * the data database's.
   */
  private static Address parseCatalog(InstanceConfiguration values, Address data) {
    String host = values.text("catalogHost", data.host());
    int port = values.number("catalogPort", data.port());
    String database = values.text("catalogDatabase", "");
    String user = values.text("catalogUser", data.user());
    String password = values.text("catalogPassword", "");
    if (database.isEmpty()) {
      rejectCatalogKeys(values);
      return null;
    }
    return new Address(
        host,
        port,
        database,
        user,
        password.isEmpty() ? data.password() : SecretReference.parse("catalogPassword", password),
        data.schema(),
        data.sslMode(),
        data.sslRootCertificate());
  }

  /** Ignoring these keys would put the catalog into a database that the operator did not intend. */
  private static void rejectCatalogKeys(InstanceConfiguration values) {
    for (String key : CATALOG_KEYS) {
      if (!values.text(key, "").isEmpty()) {
        throw new IllegalArgumentException(
            key
                + " needs catalogDatabase: set that too, or remove "
                + key
                + " to keep the catalog with the data");
      }
    }
  }
}
