package io.stillpoint.launcher.database;

import static java.util.Objects.requireNonNull;

import io.stillpoint.launcher.database.DatabaseUrl.Host;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.SecretReference;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The home instance that {@code --database} defines. Its backend validates the settings, as it does
 * those of a file.
 *
 * @param pid the backend's factory PID
 */
public record HomeDatabase(String pid, Map<String, String> settings) {
  private static final String INSTANCE = "instance";
  private static final String DEFAULT_NAME = "main";
  private static final int POSTGRES_PORT = 5432;

  /** The settings for parameters that are common in the URLs of hosted databases. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "sslmode", "sslMode", "sslrootcert", "sslRootCertificate", "authSource", "authDatabase");

  /** The keys of a MongoDB instance. Any other parameter is an option for the driver. */
  static final Set<String> MONGODB_KEYS =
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

  public HomeDatabase {
    settings = Map.copyOf(settings);
  }

  /** Parses a URL. An error never quotes it. */
  public static HomeDatabase parse(String text, Optional<SecretReference> password)
      throws LaunchException {
    DatabaseUrl url = DatabaseUrl.parse(text);
    HomeDatabase home =
        switch (url.scheme()) {
          case "postgres", "postgresql" -> postgres(url);
          case "mongodb", "mongodb+srv" -> mongoDb(url);
          case "cassandra" -> cassandra(url);
          default ->
              throw DatabaseUrl.invalid(
                  "must begin with postgres://, mongodb://, mongodb+srv:// or cassandra://");
        };
    Map<String, String> common = new HashMap<>();
    url.user().ifPresent(user -> common.put("user", user));
    password.ifPresent(reference -> common.put("password", reference.toString()));
    if (!home.settings.containsKey(INSTANCE)) {
      common.put(INSTANCE, DEFAULT_NAME);
    }
    return home.with(common);
  }

  /** Returns the name of the instance. */
  public String name() {
    return requireNonNull(settings.get(INSTANCE));
  }

  private static HomeDatabase postgres(DatabaseUrl url) throws LaunchException {
    String ports = join(url, host -> Integer.toString(host.port().orElse(POSTGRES_PORT)));
    Map<String, String> address =
        Map.of("host", join(url, Host::name), "port", ports, "database", url.database());
    return new HomeDatabase("io.stillpoint.postgres", address).with(url.parameters());
  }

  private static HomeDatabase cassandra(DatabaseUrl url) throws LaunchException {
    Map<String, String> address =
        Map.of("contactPoints", join(url, Host::authority), "keyspace", url.database());
    return new HomeDatabase("io.stillpoint.cassandra", address).with(url.parameters());
  }

  private static HomeDatabase mongoDb(DatabaseUrl url) throws LaunchException {
    Map<String, String> own = new HashMap<>();
    StringJoiner driverOptions = new StringJoiner("&", "/?", "").setEmptyValue("");
    url.parameters()
        .forEach(
            (key, value) -> {
              if (MONGODB_KEYS.contains(settingFor(key))) {
                own.put(key, value);
              } else {
                driverOptions.add(key + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
              }
            });
    String uri = url.scheme() + "://" + join(url, Host::authority) + driverOptions;
    return new HomeDatabase("io.stillpoint.mongodb", Map.of("uri", uri, "database", url.database()))
        .with(own);
  }

  private HomeDatabase with(Map<String, String> parameters) throws LaunchException {
    Map<String, String> all = new HashMap<>(settings);
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      String key = settingFor(parameter.getKey());
      if (all.put(key, parameter.getValue()) != null) {
        throw DatabaseUrl.setTwice(key);
      }
    }
    return new HomeDatabase(pid, all);
  }

  private static String settingFor(String parameter) {
    return SYNONYMS.getOrDefault(parameter, parameter);
  }

  private static String join(DatabaseUrl url, Function<Host, String> part) {
    return url.hosts().stream().map(part).collect(Collectors.joining(","));
  }
}
