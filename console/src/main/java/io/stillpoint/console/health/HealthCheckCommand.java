package io.stillpoint.console.health;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the server's health checks and fails if any of them finds a problem. */
@Command(
    name = "health:check",
    header = "Checks the server's health.",
    description = "Runs every registered health check. Exits with status 1 if one fails or warns.",
    footer = "  health:check --json")
public final class HealthCheckCommand extends ReadOnlyCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    List<CheckResult> results = shell.service(HealthMonitor.class).checkAll();
    String report = output.render(results, HealthCheckCommand::format);
    long problems = results.stream().filter(result -> !result.ok()).count();
    if (problems > 0) {
      throw CommandException.failedWithOutput(
          report, Formats.count(problems, "problem") + " found.");
    }
    return report;
  }

  private static String format(List<CheckResult> results) {
    TextTable table = new TextTable("CHECK", "RESULT", "DETAIL");
    results.forEach(result -> table.row(result.check(), result.status().name(), result.detail()));
    return table.toString();
  }
}
