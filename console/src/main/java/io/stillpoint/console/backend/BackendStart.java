package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Plugins;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Starts a stopped backend bundle and reports which of its instances are serving. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:start")
@NeedsNoGrant
@Command(
    header = "Starts a stopped backend bundle.",
    description = "Fails if the bundle's instances are not serving within 10 seconds.",
    footer = "  backend:start sqlite")
public final class BackendStart extends ShellCommand {
  @Reference volatile Optional<BackendBundles> bundleService;
  @Reference volatile Optional<Plugins> pluginService;
  @Reference volatile Optional<Backends> backendService;

  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String name;

  @Mixin OutputFormat output;

  record Result(String bundle, String backend, List<String> serving) {}

  @Override
  protected String execute() {
    BackendBundles bundles = require(bundleService, PLUGIN_MANAGER);
    BackendBundle backend = Instances.requireBundle(bundles, name);
    String action =
        backend.isActive() ? backend.title() + " is already running" : "Started " + backend.title();
    List<String> pending = require(pluginService, PLUGIN_MANAGER).start(name);
    if (!pending.isEmpty()) {
      throw CommandException.failed(
          "%s, but these instances are not serving yet: %s. Run instance:diag %s."
              .formatted(action, Formats.names(pending), pending.get(0)));
    }
    List<String> serving =
        require(backendService).list().stream()
            .filter(Instances::isHealthy)
            .map(BackendSummary::instance)
            .filter(Instances.configuredNames(bundles, backend)::contains)
            .toList();
    return output.render(
        new Result(backend.title(), backend.backend(), serving),
        result -> action + ". Serving: " + Formats.names(serving) + ".");
  }
}
