package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make a command read another store than the server's own. */
final class SourceOption {
  @Option(
      names = "--source",
      paramLabel = "LOCATION",
      description =
          "Read this backup store, and write nothing to it: an absolute directory or s3://BUCKET/PREFIX.")
  private @Nullable String location;

  @Option(
      names = "--source-setting",
      paramLabel = "KEY=VALUE",
      description =
          "With --source: store.endpoint, store.region, store.accessKey, store.secretKey, store.encryptionKey or store.allowUnencrypted; may be repeated.")
  private List<String> settings = new ArrayList<>();

  /**
   * Returns the source, or null for the server's own store. A remote operator may name only a
   * combination that the server allows (OPS-20).
   */
  @Nullable SourceStore resolve(Invoker invoker, Optional<SharedConfiguration> configuration) {
    if (location == null) {
      if (!settings.isEmpty()) {
        throw CommandException.usageError("--source-setting needs --source.");
      }
      return null;
    }
    SourceStore source = new SourceStore(location, parseSettings());
    if (invoker.isRemote()) {
      Map<String, String> pairs = new HashMap<>(source.settings());
      pairs.put("source", location);
      require(configuration, PLUGIN_MANAGER).requireAllowedRemotely(pairs);
    }
    return source;
  }

  /** The errors quote no argument, which may be a pasted secret. */
  private Map<String, String> parseSettings() {
    Map<String, String> values = new HashMap<>();
    for (String setting : settings) {
      String[] pair = setting.split("=", 2);
      if (pair.length < 2 || !pair[0].startsWith("store.")) {
        throw CommandException.usageError("--source-setting takes store.KEY=VALUE.");
      } else if (pair[0].matches(".*(secret|encryption)Key") && !pair[1].matches("(env|file):.+")) {
        throw CommandException.usageError(pair[0] + " must be file:PATH or env:NAME.");
      }
      values.put(pair[0], pair[1]);
    }
    return values;
  }
}
