package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints the settings that servers can share. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("setting:help")
@Command(
    header = "Explains the settings that servers can share.",
    footer = {"  setting:help backup.schedule"})
public final class SettingHelp extends ReadOnlyCommand {
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "Explain only the keys that begin like this.")
  String prefix = "";

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(configurationService, PLUGIN_MANAGER).describeSettings().stream()
            .filter(each -> each.key().startsWith(prefix))
            .toList(),
        settings ->
            settings.isEmpty()
                ? "No shared setting begins like that."
                : ConfigurationCommand.format(settings));
  }
}
