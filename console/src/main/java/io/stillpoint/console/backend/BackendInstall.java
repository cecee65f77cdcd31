package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.Plugins;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Installs a backend bundle into the running server. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:install")
@Command(
    header = "Installs and starts a backend bundle.",
    description =
        "Waits up to 10 seconds for the bundle's instances. Nothing else restarts. A jar that is untrusted or has unmet requirements is rejected without changing anything.",
    footer = "  backend:install /srv/example-backend-1.0.jar")
public final class BackendInstall extends ShellCommand {
  @Reference volatile Optional<Plugins> pluginService;

  @Parameters(paramLabel = "FILE", description = "The absolute path of a jar on the server.")
  Path jar;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return PluginChangeFormatter.renderOrFail(
        require(pluginService, PLUGIN_MANAGER).install(jar), output);
  }
}
