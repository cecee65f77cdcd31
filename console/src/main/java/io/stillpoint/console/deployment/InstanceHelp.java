package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.BackendBundles;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints the settings that a bundle declares. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:help")
@Command(
    header = "Explains the settings of a backend's instances.",
    footer = {"  instance:help postgres"})
public final class InstanceHelp extends ReadOnlyCommand {
  @Reference volatile Optional<BackendBundles> bundleService;

  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String backend;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        Instances.requireBundle(require(bundleService, PLUGIN_MANAGER), backend).settings(),
        settings ->
            settings.isEmpty()
                ? "The bundle does not declare its settings; see its documentation."
                : ConfigurationCommand.format(settings));
  }
}
