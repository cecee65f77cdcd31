package io.stillpoint.console.server;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.admin.Recovery;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.RejectedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.osgi.framework.ServiceReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the server's health checks and fails if any of them finds a problem. */
@Command(
    name = "health:check",
    header = "Checks the server's health.",
    description =
        "Checks the backend instances, deploy/, the tables, the name registry, the HTTP endpoint, background work and disk space. Exits with status 1 if a check fails.",
    footer = "  health:check --json")
public final class HealthCheck extends ReadOnlyCommand {
  /** The HTTP bundle's service, referenced by name to avoid a dependency on that bundle. */
  private static final String ENDPOINT_SERVICE = "io.stillpoint.http.Endpoint";

  /** Leaves time to react before a full disk makes an embedded database reject writes. */
  private static final long MIN_FREE_BYTES = 1L << 30;

  @Mixin OutputFormat output;

  record Result(String check, boolean ok, String detail) {}

  @Override
  protected String execute(Shell shell) {
    List<Result> results = new ArrayList<>(checkInstances(shell));
    // A rejected file is harmless now but prevents the next server start.
    for (RejectedFile file :
        shell.findService(Plugins.class).map(Plugins::rejectedFiles).orElse(List.of())) {
      results.add(new Result("deploy/" + file.name(), false, file.reason()));
    }
    results.add(run("tables", () -> checkTables(shell.service(Tables.class).list())));
    results.add(
        run("name registry", () -> checkRegistry(shell.service(Recovery.class).disagreements())));
    results.add(
        run(
            "endpoint",
            () -> checkEndpoint(shell.context().getServiceReference(ENDPOINT_SERVICE))));
    results.add(
        run("background work", () -> checkBackgroundWork(shell.service(Poller.class).status())));
    results.add(
        run("disk space", () -> checkDiskSpace(shell.context().getProperty("stillpoint.data"))));
    String report = output.render(results, HealthCheck::format);
    long failures = results.stream().filter(result -> !result.ok()).count();
    if (failures > 0) {
      throw CommandException.failedWithOutput(
          report, Formats.count(failures, "check") + " failed.");
    }
    return report;
  }

  /** Runs a check, which returns its detail text on success and throws on failure. */
  private static Result run(String name, Supplier<String> check) {
    try {
      return new Result(name, true, check.get());
    } catch (AdminException | CommandException e) {
      return new Result(name, false, e.getMessage());
    }
  }

  private static List<Result> checkInstances(Shell shell) {
    List<BackendSummary> instances;
    try {
      instances = Instances.list(shell);
    } catch (CommandException e) {
      return List.of(new Result("engine", false, e.getMessage()));
    }
    List<Result> results = new ArrayList<>();
    if (instances.stream().noneMatch(BackendSummary::home)) {
      results.add(
          new Result(
              "home instance",
              false,
              "Not running. Run backend:diag for the instance named by home= in etc/stillpoint.cfg."));
    }
    for (BackendSummary row : instances) {
      String name = (row.home() ? "home instance " : "instance ") + row.instance();
      String detail =
          row.reason().isEmpty()
              ? row.status()
              : row.reason() + " See backend:diag " + row.instance() + ".";
      results.add(new Result(name, Instances.isHealthy(row), detail));
    }
    return results;
  }

  private static String checkTables(List<TableSummary> tables) {
    List<TableSummary> unavailable =
        tables.stream().filter(table -> !table.problem().isEmpty()).toList();
    if (!unavailable.isEmpty()) {
      TableSummary first = unavailable.get(0);
      throw CommandException.failed(
          "%s unavailable (see table:list). '%s' is %s: %s"
              .formatted(
                  Formats.count(unavailable.size(), "table"),
                  first.name(),
                  first.status(),
                  first.problem()));
    }
    return Formats.count(tables.size(), "table") + " available";
  }

  private static String checkRegistry(List<Disagreement> found) {
    if (!found.isEmpty()) {
      throw CommandException.failed(
          "%s (see backend:recover --dry-run). '%s': %s"
              .formatted(
                  Formats.count(found.size(), "disagreement"),
                  found.get(0).table(),
                  found.get(0).problem()));
    }
    return "Agrees with the reachable instances";
  }

  private static String checkEndpoint(ServiceReference<?> endpoint) {
    if (endpoint == null) {
      throw CommandException.failed("The HTTP bundle is not running.");
    }
    String detail = "Listening on " + endpoint.getProperty("stillpoint.http.address");
    Object rejection = endpoint.getProperty("stillpoint.http.configuration.refused");
    if (rejection != null) {
      throw CommandException.failed(
          detail + ", but the change to etc/io.stillpoint.http.cfg was rejected: " + rejection);
    }
    if (!"LISTENING".equals(endpoint.getProperty("stillpoint.http.status"))) {
      throw CommandException.failed(String.valueOf(endpoint.getProperty("stillpoint.http.reason")));
    }
    return detail;
  }

  private static String checkBackgroundWork(PollerStatus status) {
    if (!status.problem().isEmpty()) {
      throw CommandException.failed(status.problem());
    }
    for (PollerStatus.Backfill backfill : status.backfills()) {
      if (!backfill.problem().isEmpty()) {
        throw CommandException.failed(
            "The backfill of index '" + backfill.index() + "' is waiting: " + backfill.problem());
      }
    }
    return "%s being created or deleted, %s"
        .formatted(
            Formats.count(status.operations().size(), "table"),
            Formats.count(status.backfills().size(), "index backfill"));
  }

  private static String checkDiskSpace(String dataFolder) {
    if (dataFolder == null) {
      return "This server has no data folder";
    }
    try {
      long free = Files.getFileStore(Path.of(dataFolder)).getUsableSpace();
      String detail = Formats.bytes(free) + " free in " + dataFolder;
      if (free < MIN_FREE_BYTES) {
        throw CommandException.failed("Only " + detail + ". Free some space before writes fail.");
      }
      return detail;
    } catch (IOException e) {
      throw CommandException.failed(
          "Cannot read the free space of " + dataFolder + ": " + e.getMessage());
    }
  }

  private static String format(List<Result> results) {
    TextTable table = new TextTable("CHECK", "RESULT", "DETAIL");
    results.forEach(
        result -> table.row(result.check(), result.ok() ? "OK" : "FAILED", result.detail()));
    return table.toString();
  }
}
