package io.stillpoint.console.health;

import static io.stillpoint.console.command.Services.Provider.HEALTH_MONITOR;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Servers;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the server's health checks and fails if any of them finds a problem. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("health:check")
@Command(
    header = "Checks the health of all servers.",
    description =
        "Runs every check on this server, and adds what the others have reported in the last 10 seconds. Exits with status 1 if one fails or warns.",
    footer = "  health:check --json")
public final class HealthCheckCommand extends ReadOnlyCommand {
  @Reference volatile Optional<HealthMonitor> healthService;

  @Reference volatile Optional<Servers> serverService;

  @Option(names = "--local", description = "Leave out the findings of other servers.")
  boolean local;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    // First, because one of the checks reads the other servers' reports.
    List<CheckResult> own = require(healthService, HEALTH_MONITOR).checkAll();
    List<CheckResult> results =
        DeploymentHealth.combine(
            own, local ? List.of() : serverService.map(Servers::lastKnownOthers).orElse(List.of()));
    String report = output.render(results, HealthCheckCommand::format);
    long problems =
        DeploymentHealth.byCause(results).stream().filter(result -> !result.ok()).count();
    if (problems > 0) {
      throw CommandException.failedWithOutput(
          report, Formats.count(problems, "problem") + " found.");
    }
    return report;
  }

  private static String format(List<CheckResult> results) {
    TextTable table = new TextTable("CHECK", "RESULT", "DETAIL");
    DeploymentHealth.byCause(results)
        .forEach(result -> table.row(result.check(), result.status().name(), result.detail()));
    return table.toString();
  }
}
