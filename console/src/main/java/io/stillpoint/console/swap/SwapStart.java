package io.stillpoint.console.swap;

import static io.stillpoint.console.command.Services.require;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.JobDisplay;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a swap, or checks whether one could start. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("swap:start")
@Command(
    header = "Moves a table to another instance while it serves.",
    description =
        "The swap runs in the background; follow it with swap:status. After cutover, the old copy stays as of that moment until swap:finish deletes it or swap:back catches it up and moves the table back. Tables that share transactions must move together, with --group or --all-from.",
    footer = {
      "  swap:start Music --to pg --dry-run",
      "  swap:start Music --to pg",
      "  swap:start Music --to pg --finish",
      "  swap:start --group shop --to pg",
      "  swap:start --all-from local --to pg"
    })
public final class SwapStart extends ShellCommand {
  @Reference volatile Optional<Swaps> swapService;
  @Reference volatile Optional<Tables> tableService;
  @Reference volatile Optional<Backends> backendService;

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "The table to move.")
  @Nullable String table;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "INSTANCE",
      description = "The target instance.")
  String target = "";

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Move the tables of group.GROUP in etc/stillpoint.cfg.")
  @Nullable String group;

  @Option(
      names = "--all-from",
      paramLabel = "INSTANCE",
      description =
          "Move all tables of this instance, in one swap for each account. --account selects one.")
  @Nullable String source;

  @Option(
      names = "--dry-run",
      description = "Only check and estimate. Exit with status 1 if the swap is blocked.")
  boolean dryRun;

  @Option(
      names = "--finish",
      description =
          "Wait for cutover, and then delete the old copy, so that swap:back is not possible. If the shell closes before cutover, the swap continues and keeps the old copy.")
  boolean finish;

  @Option(names = "--volatile", description = "Allow a target that loses its tables when it stops.")
  boolean allowVolatile;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    Map<String, List<String>> tablesByAccount = selectTables();
    Swaps swaps = require(swapService);
    if (dryRun) {
      List<SwapPlan> plans = plan(swaps, tablesByAccount);
      BatchLimitWarning.print(backendService, plans.stream().map(SwapPlan::source), target);
      requireUnblocked(plans, "The swap would be rejected.");
      return output.render(plans, SwapFormatter::formatPlans);
    }
    if (tablesByAccount.size() > 1) {
      // Each swap checks only its own tables when it begins.
      requireUnblocked(plan(swaps, tablesByAccount), "A table cannot move. Nothing was changed.");
    }
    List<SwapSummary> started = begin(swaps, tablesByAccount);
    BatchLimitWarning.print(
        backendService, started.stream().map(SwapSummary::servingInstance), target);
    if (finish) {
      return output.render(finishAfterCutover(swaps, started), SwapFormatter::formatSwaps);
    }
    return output.render(
        started,
        all ->
            SwapFormatter.formatSwaps(all)
                + JobDisplay.nameIds(all.stream().flatMap(swap -> swap.job().stream())));
  }

  /** Deletes no old copy until every table is on the target, in the swap that has just started. */
  private List<SwapSummary> finishAfterCutover(Swaps swaps, List<SwapSummary> started) {
    await(swaps, started);
    // An operator may have moved one table back while this command waited for another.
    List<SwapSummary> settled =
        started.stream()
            .map(swap -> swaps.await(swap.account(), swap.table(), now -> false))
            .toList();
    Set<String> ids = started.stream().map(SwapSummary::id).collect(toSet());
    if (!settled.stream().allMatch(swap -> ids.contains(swap.id()) && hasMoved(swap))) {
      throw CommandException.failedWithOutput(
          output.render(settled, SwapFormatter::formatSwaps),
          "Not every table has moved to '" + target + "', so this command deleted no old copy.");
    }
    settled.stream()
        .filter(swap -> swap.state() == SwapSummary.State.CUT_OVER)
        .collect(groupingBy(SwapSummary::account, mapping(SwapSummary::table, toList())))
        .forEach((owner, tables) -> swaps.finish(owner, tables, false));
    return await(swaps, started);
  }

  private boolean hasMoved(SwapSummary swap) {
    return swap.isSettled() && swap.servingInstance().equals(target);
  }

  private static List<SwapSummary> await(Swaps swaps, List<SwapSummary> started) {
    List<SwapSummary> settled = new ArrayList<>();
    for (SwapSummary swap : started) {
      int number = settled.size() + 1;
      settled.add(
          swaps.await(
              swap.account(),
              swap.table(),
              now -> SwapFormatter.showProgress(now, number, started.size())));
    }
    return settled;
  }

  private List<SwapPlan> plan(Swaps swaps, Map<String, List<String>> tablesByAccount) {
    List<SwapPlan> plans = new ArrayList<>();
    tablesByAccount.forEach(
        (owner, tables) -> plans.addAll(swaps.plan(owner, tables, target, allowVolatile)));
    return plans;
  }

  private void requireUnblocked(List<SwapPlan> plans, String failure) {
    if (plans.stream().anyMatch(plan -> !plan.blockers().isEmpty())) {
      throw CommandException.failedWithOutput(
          output.render(plans, SwapFormatter::formatPlans), failure);
    }
  }

  private List<SwapSummary> begin(Swaps swaps, Map<String, List<String>> tablesByAccount) {
    List<SwapSummary> started = new ArrayList<>();
    try {
      tablesByAccount.forEach(
          (owner, tables) -> started.addAll(swaps.begin(owner, tables, target, allowVolatile)));
      return started;
    } catch (AdminException e) {
      if (started.isEmpty()) {
        throw e;
      }
      throw CommandException.failedWithOutput(
          output.render(started, SwapFormatter::formatSwaps),
          "Only the listed swaps have started. Use --account to start the others. The next one failed: "
              + e.getMessage());
    }
  }

  private Map<String, List<String>> selectTables() {
    if (Stream.of(table, group, source).filter(selector -> selector != null).count() != 1) {
      throw usageError("Specify exactly one of TABLE, --group and --all-from.");
    }
    if (table != null) {
      return Map.of(account.id(), List.of(table));
    }
    if (group != null) {
      return Map.of(account.id(), require(swapService).group(account.id(), group));
    }
    return tablesOfSource();
  }

  private Map<String, List<String>> tablesOfSource() {
    List<TableSummary> onSource =
        require(tableService).list().stream().filter(row -> row.instance().equals(source)).toList();
    Map<String, List<String>> selected =
        onSource.stream()
            .filter(row -> account.covers(row.account()))
            .collect(
                groupingBy(
                    TableSummary::account, TreeMap::new, mapping(TableSummary::name, toList())));
    if (selected.isEmpty()) {
      throw CommandException.failed(
          onSource.isEmpty()
              ? "Instance '" + source + "' has no tables. Run table:list to see where they are."
              : "Instance '%s' has only tables of other accounts. Omit --account to move them."
                  .formatted(source));
    }
    return selected;
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.MOVE_TABLES);
  }
}
