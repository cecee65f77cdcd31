package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stops a backend bundle, requiring confirmation if that loses data or stops the home instance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:stop")
@NeedsNoGrant
@Command(
    header = "Stops a backend bundle and all its instances.",
    description = "Requests for their tables receive a retryable HTTP 503 until backend:start.",
    footer = "  backend:stop sqlite --yes")
public final class BackendStop extends ShellCommand {
  @Reference volatile Optional<BackendBundles> bundleService;
  @Reference volatile Optional<Backends> backendService;
  @Reference volatile Optional<Plugins> pluginService;
  @Reference volatile Optional<Tables> tableService;

  @Parameters(paramLabel = "BACKEND", description = "A backend name or bundle symbolic name.")
  String name;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Option(names = "--yes", description = "Proceed even if the bundle provides the home instance.")
  boolean allowHome;

  @Mixin OutputFormat output;

  record Result(String bundle, String backend, List<String> instances) {}

  @Override
  protected String execute() {
    BackendBundle backend = Instances.requireBundle(require(bundleService, PLUGIN_MANAGER), name);
    if (!backend.isActive()) {
      throw CommandException.failed(
          "Cannot stop " + name + ": its bundle is " + backend.state() + ".");
    }
    List<BackendSummary> instances =
        require(backendService).list().stream()
            .filter(row -> row.bundle().equals(backend.title()))
            .toList();
    List<String> names = Instances.names(instances);
    String affected = "Instances: " + Formats.names(names) + ". Tables: " + tablesOn(names) + ".";
    requireConfirmation(instances, affected);
    require(pluginService, PLUGIN_MANAGER).stop(name);
    return output.render(
        new Result(backend.title(), backend.backend(), names),
        result ->
            "Stopped %s. %s\nRun backend:start %s to start it again."
                .formatted(result.bundle(), affected, name));
  }

  private void requireConfirmation(List<BackendSummary> instances, String affected) {
    List<String> inMemory =
        Instances.names(instances.stream().filter(row -> !row.durable()).toList());
    if (!inMemory.isEmpty() && !discard) {
      throw CommandException.failed(
          """
          Cannot stop %s: the in-memory tables of %s would be lost permanently.
          %s Add --discard to stop it anyway.\
          """
              .formatted(name, Formats.names(inMemory), affected));
    }
    if (instances.stream().anyMatch(BackendSummary::home) && !allowHome) {
      throw CommandException.failed(
          """
          Cannot stop %s: it provides the home instance. Without it, tables cannot be created,
          deleted or listed, and tables that this server has not used yet cannot be found.
          %s Add --yes to stop it anyway.\
          """
              .formatted(name, affected));
    }
  }

  private String tablesOn(List<String> instances) {
    try {
      return Formats.names(
          require(tableService).list().stream()
              .filter(table -> instances.contains(table.instance()))
              .map(TableSummary::name)
              .toList());
    } catch (AdminException e) {
      return "unknown (" + e.getMessage() + ")";
    }
  }
}
