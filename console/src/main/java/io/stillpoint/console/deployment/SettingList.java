package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the settings with their owners. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("setting:list")
@Command(
    header = "Lists the settings that are set, with their owners.",
    footer = {"  setting:list --json"})
public final class SettingList extends ReadOnlyCommand {
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(configurationService, PLUGIN_MANAGER).settings(), SettingList::format);
  }

  private static String format(List<SharedConfiguration.SettingSummary> settings) {
    TextTable table = new TextTable("SETTING", "OWNER", "VALUE");
    settings.forEach(each ->
        table.row(
            each.key(),
            ConfigurationCommand.names(each.owners()),
            each.value().orElse("(not in effect)")));
    return settings.isEmpty()
        ? "Nothing is set. Run setting:help to see the keys."
        : table.toString();
  }
}
