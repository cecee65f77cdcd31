package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Plugins;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Starts a stopped backend bundle and reports which of its instances are serving. */
@Command(
    name = "backend:start",
    header = "Starts a stopped backend bundle.",
    description = "Fails if the bundle's instances are not serving within 10 seconds.",
    footer = "  backend:start sqlite")
public final class BackendStart extends ShellCommand {
  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String name;

  @Mixin OutputFormat output;

  record Result(String bundle, String backend, List<String> serving) {}

  @Override
  protected String execute(Shell shell) {
    BackendBundles bundles = shell.service(BackendBundles.class);
    BackendBundle backend = Instances.requireBundle(bundles, name);
    String action =
        backend.isActive() ? backend.title() + " is already running" : "Started " + backend.title();
    List<String> pending =
        backend.isActive() ? List.of() : shell.service(Plugins.class).start(name);
    if (!pending.isEmpty()) {
      throw CommandException.failed(
          "%s, but these instances are not serving yet: %s. Run backend:diag %s."
              .formatted(action, Formats.names(pending), pending.get(0)));
    }
    List<String> serving =
        shell.service(Backends.class).list().stream()
            .filter(Instances::isHealthy)
            .map(BackendSummary::instance)
            .filter(Instances.configuredNames(bundles, backend)::contains)
            .toList();
    return output.render(
        new Result(backend.title(), backend.backend(), serving),
        result -> action + ". Serving: " + Formats.names(serving) + ".");
  }
}
