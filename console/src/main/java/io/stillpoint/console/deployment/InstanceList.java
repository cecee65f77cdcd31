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
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the instances with their owners. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:list")
@Command(
    header = "Lists the instances with their owners and settings.",
    description = "backend:list shows their status.",
    footer = {"  instance:list --json"})
public final class InstanceList extends ReadOnlyCommand {
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(configurationService, PLUGIN_MANAGER).instances(), InstanceList::format);
  }

  private static String format(List<SharedConfiguration.InstanceSummary> instances) {
    TextTable table = new TextTable("INSTANCE", "BACKEND", "OWNER", "SETTINGS");
    instances.forEach(each ->
        table.row(
            each.name(),
            each.backend(),
            ConfigurationCommand.names(each.owners()),
            (each.inEffect() ? "" : "(not in effect) ")
                + each.settings().entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(" "))));
    return instances.isEmpty() ? "No instances. Run instance:add to add one." : table.toString();
  }
}
