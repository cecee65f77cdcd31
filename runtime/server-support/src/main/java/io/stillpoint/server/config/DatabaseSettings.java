package io.stillpoint.server.config;

import io.stillpoint.server.config.DatabaseUrl.Host;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The instance that a database's URL describes, in {@code --database} or {@code instance:add}. Its
 * backend validates the settings, as it does those of a file.
 */
public record DatabaseSettings(String backend, Map<String, String> settings) {
  /** The setting with which a URL may name its instance. */
  public static final String INSTANCE = "instance";

  private static final int POSTGRES_PORT = 5432;

  /** The settings for parameters that are common in the URLs of hosted databases. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "sslmode", "sslMode", "sslrootcert", "sslRootCertificate", "authSource", "authDatabase");

  /** The keys of a MongoDB instance. Any other parameter is an option for the driver. */
  public static final Set<String> MONGODB_KEYS =
      Set.of(
          INSTANCE,
          "concurrency",
          "controlPlaneDelay",
          "uri",
          "database",
          "user",
          "password",
          "authDatabase",
          "tlsRootCertificate",
          "permits",
          "slots",
          "maxBatchMegabytes");

  public DatabaseSettings {
    settings = Map.copyOf(settings);
  }

  /**
   * Parses a URL.
   *
   * @param passwordOption what the user types before a password's reference, for an error's advice
   * @throws IllegalArgumentException with words that complete "The URL ..." and never quote it
   */
  public static DatabaseSettings parse(String text, String passwordOption) {
    DatabaseUrl url = DatabaseUrl.parse(text, passwordOption);
    DatabaseSettings database =
        switch (url.scheme()) {
          case "postgres", "postgresql" -> postgres(url);
          case "mongodb", "mongodb+srv" -> mongoDb(url);
          case "cassandra" -> cassandra(url);
          default ->
              throw DatabaseUrl.invalid(
                  "must begin with postgres://, mongodb://, mongodb+srv:// or cassandra://");
        };
    return url.user().map(user -> database.with(Map.of("user", user))).orElse(database);
  }

  private static DatabaseSettings postgres(DatabaseUrl url) {
    String ports = join(url, host -> Integer.toString(host.port().orElse(POSTGRES_PORT)));
    Map<String, String> address =
        Map.of("host", join(url, Host::name), "port", ports, "database", url.database());
    return new DatabaseSettings("postgres", address).with(url.parameters());
  }

  private static DatabaseSettings cassandra(DatabaseUrl url) {
    Map<String, String> address =
        Map.of("contactPoints", join(url, Host::authority), "keyspace", url.database());
    return new DatabaseSettings("cassandra", address).with(url.parameters());
  }

  private static DatabaseSettings mongoDb(DatabaseUrl url) {
    Map<String, String> own = new HashMap<>();
    StringJoiner driverOptions = new StringJoiner("&", "/?", "").setEmptyValue("");
    url.parameters()
        .forEach((key, value) -> {
          if (MONGODB_KEYS.contains(settingFor(key))) {
            own.put(key, value);
          } else {
            driverOptions.add(key + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
          }
        });
    String uri = url.scheme() + "://" + join(url, Host::authority) + driverOptions;
    return new DatabaseSettings("mongodb", Map.of("uri", uri, "database", url.database()))
        .with(own);
  }

  /** Adds settings. Fails like {@link #parse} if one is already set. */
  public DatabaseSettings with(Map<String, String> parameters) {
    Map<String, String> all = new HashMap<>(settings);
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      String key = settingFor(parameter.getKey());
      if (all.put(key, parameter.getValue()) != null) {
        throw DatabaseUrl.setTwice(key);
      }
    }
    return new DatabaseSettings(backend, all);
  }

  private static String settingFor(String parameter) {
    return SYNONYMS.getOrDefault(parameter, parameter);
  }

  private static String join(DatabaseUrl url, Function<Host, String> part) {
    return url.hosts().stream().map(part).collect(Collectors.joining(","));
  }
}
