package io.stillpoint.launcher.database;

import static java.util.Objects.requireNonNull;

import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.DatabaseSettings;
import io.stillpoint.support.config.SecretReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The home instance that {@code --database} defines.
 *
 * @param pid the backend's factory PID
 */
public record HomeDatabase(String pid, Map<String, String> settings) {
  private static final String DEFAULT_NAME = "main";

  /** Parses a URL. An error never quotes it. */
  public static HomeDatabase parse(String text, Optional<SecretReference> password)
      throws LaunchException {
    try {
      DatabaseSettings database = DatabaseSettings.parse(text, "--database-password ");
      Map<String, String> added = new HashMap<>();
      password.ifPresent(reference -> added.put("password", reference.toString()));
      if (!database.settings().containsKey(DatabaseSettings.INSTANCE)) {
        added.put(DatabaseSettings.INSTANCE, DEFAULT_NAME);
      }
      return new HomeDatabase(
          "io.stillpoint." + database.backend(), database.with(added).settings());
    } catch (IllegalArgumentException e) {
      throw LaunchException.usage("The URL of --database " + e.getMessage() + ".");
    }
  }

  /** Returns the name of the instance. */
  public String name() {
    return requireNonNull(settings.get(DatabaseSettings.INSTANCE));
  }
}
