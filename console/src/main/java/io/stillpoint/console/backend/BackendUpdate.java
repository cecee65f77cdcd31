package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.Plugins;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces a backend bundle in the running server. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:update")
@Command(
    header = "Updates a backend bundle without a restart.",
    description =
        "New requests wait during the update, and none fails if those in flight finish within 5 seconds. Open snapshots are closed. If the new bundle does not serve, the old one is restored.",
    footer = {"  backend:update /srv/stillpoint-sqlite-0.2.jar", "  backend:update sqlite"})
public final class BackendUpdate extends ShellCommand {
  @Reference volatile Optional<Plugins> pluginService;

  @Parameters(
      paramLabel = "BACKEND",
      description =
          "The absolute path of a jar with the same symbolic name, or the name of a backend whose jar was replaced in place.")
  String backendOrJar;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    Plugins plugins = require(pluginService, PLUGIN_MANAGER);
    PluginChange change =
        backendOrJar.contains("/")
            ? plugins.update(Path.of(backendOrJar), discard)
            : plugins.updateInPlace(backendOrJar, discard);
    return PluginChangeFormatter.renderOrFail(change, output);
  }
}
