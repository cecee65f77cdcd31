package io.stillpoint.postgres;

import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Path;

/**
 * Reads the settings of a file in {@code etc/}; defaults as {@link PostgresConfiguration} has them.
 */
final class ConfiguredSettings {
  private ConfiguredSettings() {}

  /**
   * The settings of a configuration.
   *
   * @param data the server's data folder; null if it has none
   * @throws IllegalArgumentException naming the key, the value's problem and the allowed form
   */
  static Settings of(InstanceConfiguration values, Path data) {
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
        catalog(values, address),
        values.number("connections", 10),
        values.number("catalogConnections", 10),
        values.millis("controlPlaneDelay", InstanceSettings.DEFAULT_CONTROL_PLANE_DELAY),
        values.number("concurrency", InstanceSettings.DEFAULT_CONCURRENCY),
        data == null ? null : data.resolve("data").resolve(instance + "-epoch"));
  }

  /** The catalog's own database, as the data's where it is not said otherwise; null for none. */
  private static Address catalog(InstanceConfiguration values, Address data) {
    String host = values.text("catalogHost", data.host());
    int port = values.number("catalogPort", data.port());
    String database = values.text("catalogDatabase", "");
    String user = values.text("catalogUser", data.user());
    String password = values.text("catalogPassword", "");
    if (database.isEmpty()) {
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
}
