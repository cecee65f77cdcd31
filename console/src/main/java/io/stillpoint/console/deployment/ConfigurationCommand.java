package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Reference;

/** Base class of the commands that try or change shared instances and settings. */
abstract class ConfigurationCommand extends ShellCommand {
  @Reference volatile Optional<SharedConfiguration> configurationService;
  @Reference volatile Optional<Jobs> jobService;

  final SharedConfiguration configuration() {
    return require(configurationService, PLUGIN_MANAGER);
  }

  /**
   * Parses {@code KEY=VALUE} arguments. picocli's own error would quote one, which may be a secret.
   */
  final SharedConfiguration.Edit edit(List<String> assignments, List<String> unset) {
    Map<String, String> values = new HashMap<>();
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      if (parts.length < 2 || values.put(parts[0], parts[1]) != null) {
        throw usageError("Give each setting once, as KEY=VALUE.");
      }
    }
    return new SharedConfiguration.Edit(values, unset, invoker().isRemote());
  }

  static String format(List<SettingDescription> settings) {
    return settings.stream()
        .map(each ->
            "%s%s\n    %s\n    Use %s."
                .formatted(each.key(), qualifier(each), each.description(), each.allowed()))
        .collect(Collectors.joining("\n"));
  }

  static String names(List<Owner> owners) {
    return owners.stream().map(Owner::name).collect(Collectors.joining(" and "));
  }

  private static String qualifier(SettingDescription setting) {
    if (setting.required()) {
      return " (required)";
    }
    return setting.fallback().isEmpty() ? "" : " (default: " + setting.fallback() + ")";
  }
}
