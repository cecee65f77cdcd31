package io.stillpoint.console.backend;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.Plugins;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a backend bundle from the running server. */
@Command(
    name = "backend:uninstall",
    header = "Uninstalls a backend bundle.",
    description =
        "Waits for requests in flight and closes open snapshots. The tables stay in their database; requests for them receive a retryable HTTP 503 until the bundle is installed again.",
    footer = "  backend:uninstall postgres")
public final class BackendUninstall extends ShellCommand {
  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String backend;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Option(names = "--yes", description = "Proceed even if the bundle provides the home instance.")
  boolean allowHome;

  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(
        shell.service(Plugins.class).uninstall(backend, discard, allowHome),
        PluginChangeFormatter::format);
  }
}
