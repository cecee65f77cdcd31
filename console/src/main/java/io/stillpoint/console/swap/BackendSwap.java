package io.stillpoint.console.swap;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a swap, or checks whether one could start. */
@Command(
    name = "backend:swap",
    header = "Moves a table to another instance while it serves.",
    description =
        "The swap runs in the background; follow it with swap:status. After cutover, the old copy stays as of that moment until swap:finish deletes it or swap:back catches it up and moves the table back. Tables that share transactions must move together, with --group or --all-from.",
    footer = {
      "  backend:swap Music --to pg --dry-run",
      "  backend:swap Music --to pg",
      "  backend:swap --group shop --to pg",
      "  backend:swap --all-from local --to pg"
    })
public final class BackendSwap extends ShellCommand {
  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "The table to move.")
  String table;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "INSTANCE",
      description = "The target instance.")
  String target;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Move the tables of group.GROUP in etc/stillpoint.cfg.")
  String group;

  @Option(
      names = "--all-from",
      paramLabel = "INSTANCE",
      description = "Move all tables of this instance.")
  String source;

  @Option(
      names = "--dry-run",
      description = "Only check and estimate. Exit with status 1 if the swap is blocked.")
  boolean dryRun;

  @Option(names = "--volatile", description = "Allow a target that loses its tables when it stops.")
  boolean allowVolatile;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    List<String> tables = selectTables(shell);
    Swaps swaps = shell.service(Swaps.class);
    if (!dryRun) {
      List<SwapSummary> started = swaps.begin(account.id(), tables, target, allowVolatile);
      BatchLimitWarning.print(shell, started.stream().map(SwapSummary::servingInstance), target);
      return output.render(started, SwapFormatter::formatSwaps);
    }
    List<SwapPlan> plans = swaps.plan(account.id(), tables, target, allowVolatile);
    BatchLimitWarning.print(shell, plans.stream().map(SwapPlan::source), target);
    String report = output.render(plans, SwapFormatter::formatPlans);
    if (plans.stream().anyMatch(plan -> !plan.blockers().isEmpty())) {
      throw CommandException.failedWithOutput(report, "The swap would be rejected.");
    }
    return report;
  }

  private List<String> selectTables(Shell shell) {
    if (Stream.of(table, group, source).filter(selector -> selector != null).count() != 1) {
      throw usageError("Specify exactly one of TABLE, --group and --all-from.");
    }
    if (table != null) {
      return List.of(table);
    }
    if (group != null) {
      return shell.service(Swaps.class).group(account.id(), group);
    }
    List<String> tables =
        shell.service(Tables.class).list().stream()
            .filter(row -> row.account().equals(account.id()) && row.instance().equals(source))
            .map(TableSummary::name)
            .toList();
    if (tables.isEmpty()) {
      throw CommandException.failed(
          "Instance '" + source + "' has no tables. Run table:list to see where they are.");
    }
    return tables;
  }
}
