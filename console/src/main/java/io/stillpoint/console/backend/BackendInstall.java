package io.stillpoint.console.backend;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.Plugins;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Installs a backend bundle into the running server. */
@Command(
    name = "backend:install",
    header = "Installs and starts a backend bundle.",
    description =
        "Waits up to 10 seconds for the bundle's instances. Nothing else restarts. A jar that is untrusted or has unmet requirements is rejected without changing anything.",
    footer = "  backend:install /srv/example-backend-1.0.jar")
public final class BackendInstall extends ShellCommand {
  @Parameters(paramLabel = "FILE", description = "The absolute path of a jar on the server.")
  Path jar;

  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return PluginChangeFormatter.renderOrFail(shell.service(Plugins.class).install(jar), output);
  }
}
