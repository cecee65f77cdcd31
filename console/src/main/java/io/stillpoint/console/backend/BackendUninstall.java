package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.Plugins;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a backend bundle from the running server. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:uninstall")
@Command(
    header = "Uninstalls a backend bundle.",
    description =
        "Waits for requests in flight and closes open snapshots. The tables stay in their database; requests for them receive a retryable HTTP 503 until the bundle is installed again.",
    footer = "  backend:uninstall postgres")
public final class BackendUninstall extends ShellCommand {
  @Reference volatile Optional<Plugins> pluginService;

  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String backend;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Option(names = "--yes", description = "Proceed even if the bundle provides the home instance.")
  boolean allowHome;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(pluginService, PLUGIN_MANAGER).uninstall(backend, discard, allowHome),
        PluginChangeFormatter::format);
  }
}
