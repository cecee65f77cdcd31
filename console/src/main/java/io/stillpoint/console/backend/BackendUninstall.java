package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.PluginRollouts;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a backend bundle from the running servers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:uninstall")
@Command(
    header = "Uninstalls a backend bundle from all servers.",
    description =
        "Waits for requests in flight and closes open snapshots. The tables stay in their database; requests for them receive a retryable HTTP 503 until the bundle is installed again.",
    footer = {"  backend:uninstall postgres"})
public final class BackendUninstall extends PluginCommand {
  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String backend;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Override
  PluginRollouts.Started start(PluginRollouts plugins) {
    return plugins.uninstall(backend, discard, local);
  }
}
