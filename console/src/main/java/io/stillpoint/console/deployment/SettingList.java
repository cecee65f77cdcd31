package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the shared settings. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("setting:list")
@Command(
    header = "Lists the settings that are set for all servers.",
    footer = {"  setting:list --json"})
public final class SettingList extends ReadOnlyCommand {
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(configurationService, PLUGIN_MANAGER).settings(),
        settings ->
            settings.isEmpty()
                ? "No shared settings. Run setting:help to see the keys."
                : settings.entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining("\n")));
  }
}
