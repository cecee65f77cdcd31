package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.PluginRollouts;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Undoes the last update of a backend bundle. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:rollback")
@Command(
    header = "Returns a backend to its previous version on all servers.",
    description =
        "Works like backend:update. A second rollback undoes the first. A schema upgrade cannot be rolled back.",
    footer = {"  backend:rollback acme", "  backend:rollback postgres --shipped"})
public final class BackendRollback extends PluginCommand {
  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String backend;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Option(
      names = "--shipped",
      description = "Return to the bundle that is shipped with the server.")
  boolean shipped;

  @Override
  PluginRollouts.Started start(PluginRollouts plugins) {
    return shipped
        ? plugins.returnToShipped(backend, discard, local)
        : plugins.rollBack(backend, discard, local);
  }
}
