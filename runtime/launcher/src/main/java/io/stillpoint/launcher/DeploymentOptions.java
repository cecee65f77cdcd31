package io.stillpoint.launcher;

import static io.stillpoint.launcher.error.LaunchException.usage;

import io.stillpoint.launcher.database.HomeDatabase;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a server starts or joins a deployment: its database and its master key.
 */
record DeploymentOptions(Optional<HomeDatabase> database, Optional<SecretReference> masterKey) {
  static final String DATABASE = "--database";
  static final String PASSWORD = "--database-password";
  static final String MASTER_KEY = "--master-key";
  static final DeploymentOptions NONE = new DeploymentOptions(Optional.empty(), Optional.empty());

  /**
   * Parses the options' values, each of which is null unless it was given. An error quotes no
   * secret.
   */
  static DeploymentOptions parse(
      @Nullable String url, @Nullable String password, @Nullable String masterKey)
      throws LaunchException {
    Optional<SecretReference> login = readableSecret(PASSWORD, password);
    return new DeploymentOptions(
        url == null ? Optional.empty() : Optional.of(HomeDatabase.parse(url, login)),
        readableSecret(MASTER_KEY, masterKey));
  }

  private static Optional<SecretReference> readableSecret(String option, @Nullable String text)
      throws LaunchException {
    if (text == null) {
      return Optional.empty();
    } else if (text.isEmpty()) {
      throw usage(option + " needs a value.");
    }
    try {
      SecretReference reference =
          SecretReference.parse(option, text)
              .withResolvedPath(path -> Path.of(path).toAbsolutePath());
      reference.resolve();
      return Optional.of(reference);
    } catch (IllegalArgumentException e) {
      throw usage(e.getMessage() + ".");
    } catch (IOException e) {
      // The reference is not quoted, because env:$NAME in place of env:NAME contains the secret.
      throw usage(option + " names a file that cannot be read, or a variable that is not set.");
    }
  }

  /** Returns what the options add to the server's configuration. */
  List<Definition> definitions() {
    List<Definition> definitions = new ArrayList<>();
    database.ifPresent(home -> {
      definitions.add(
          Definition.ofInstance(Owner.option(DATABASE), home.pid(), home.name(), home.settings()));
      definitions.add(serverSetting(DATABASE, ServerKeys.HOME.key(), home.name()));
    });
    masterKey.ifPresent(key ->
        definitions.add(serverSetting(MASTER_KEY, ServerKeys.MASTER_KEY.key(), key.toString())));
    return definitions;
  }

  private static Definition serverSetting(String option, String key, String value) {
    return Definition.ofSettings(Owner.option(option), ServerKeys.PID, Map.of(key, value));
  }

  /** Returns the name of the home instance, given the settings in {@code etc/stillpoint.cfg}. */
  String home(Map<String, String> fileSettings) throws LaunchException {
    if (database.isPresent() && fileSettings.containsKey(ServerKeys.HOME.key())) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "both --database and etc/stillpoint.cfg set the home. Use only one, or a new data folder."
              + " To take this folder's tables to the database, start without --database, and use"
              + " instance:add, home:move and swap:start.");
    }
    return database.map(HomeDatabase::name).orElse(ServerKeys.home(fileSettings));
  }

  /** Returns whether an argument is one of these options, with or without its value. */
  private static boolean isOption(String argument) {
    return List.of(DATABASE, PASSWORD, MASTER_KEY).contains(argument.split("=", 2)[0]);
  }

  /** Refuses these options in another command, before a server quotes and audits their values. */
  static void requireAbsent(List<String> arguments) throws LaunchException {
    if (arguments.stream().anyMatch(DeploymentOptions::isOption)) {
      throw usage("--database, --database-password and --master-key apply only to start.");
    }
  }

  /** Removes from an error the arguments that may contain a secret. */
  static String redact(String message, List<String> arguments) {
    String redacted = message;
    for (String argument : arguments) {
      if (isOption(argument)) {
        redacted = redacted.replace(argument, argument.split("=", 2)[0]);
      } else if (argument.contains("://")) {
        redacted = redacted.replace(argument.substring(argument.indexOf("://")), "://...");
      }
    }
    return redacted;
  }
}
