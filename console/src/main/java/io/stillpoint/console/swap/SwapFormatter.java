package io.stillpoint.console.swap;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.SwapSummary.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** Formats swaps and dry-run results as text. */
final class SwapFormatter {
  private SwapFormatter() {}

  static String formatPlans(List<SwapPlan> plans) {
    TextTable table =
        new TextTable(
            "TABLE",
            "ACCOUNT",
            "SOURCE",
            "TARGET",
            "#ITEMS",
            "#SIZE",
            "#ESTIMATED TIME",
            "BLOCKERS");
    for (SwapPlan plan : plans) {
      table.row(
          plan.table(),
          AccountOption.unlessDefault(plan.account()),
          plan.source(),
          plan.target(),
          Formats.count(plan.items()),
          Formats.bytes(plan.bytes()),
          Formats.seconds(plan.estimatedSeconds()),
          plan.blockers().isEmpty() ? "none" : String.join(" ", plan.blockers()));
    }
    return table.toString();
  }

  /** Formats a table of swaps, followed by the commands that the operator may want to run next. */
  static String formatSwaps(List<SwapSummary> swaps) {
    TextTable table =
        new TextTable(
            "TABLE",
            "ACCOUNT",
            "SERVED BY",
            "STATE",
            "PROGRESS",
            "COPIED",
            "#WRITE PAUSE",
            "#CHANGED SINCE CUTOVER",
            "PROBLEM");
    for (SwapSummary swap : swaps) {
      String pause =
          swap.pauses() == 0 ? "" : Formats.duration(Duration.ofMillis(swap.pauseMillis()));
      table.row(
          swap.table(),
          AccountOption.unlessDefault(swap.account()),
          swap.servingInstance(),
          state(swap),
          phase(swap),
          copied(swap),
          pause,
          swap.state() == State.CUT_OVER ? Formats.count(swap.changedKeys()) : "",
          swap.problem().orElse(""));
    }
    return swaps.isEmpty() ? "No swaps." : table + nextSteps(swaps);
  }

  /** Shows the progress of a swap. Returns false if the shell has closed. */
  static boolean showProgress(SwapSummary swap) {
    return showProgress(swap, 1, 1);
  }

  /** The same for one of several swaps that a command waits for in turn, numbered from 1. */
  static boolean showProgress(SwapSummary swap, int number, int count) {
    String activity =
        swap.table()
            + (count == 1 ? "" : " (table " + number + " of " + count + ")")
            + " "
            + state(swap)
            + swap.phase().map(phase -> ", " + Formats.words(phase.name())).orElse("");
    String copied = copied(swap);
    String note = (copied.isEmpty() ? "" : "Copied " + copied + ". ") + swap.problem().orElse("");
    return swap.progress().done() == 0
        ? ProgressBar.show(activity, note)
        : ProgressBar.show(activity, swap.progress(), unit(swap), note);
  }

  private static Unit unit(SwapSummary swap) {
    return swap.phase().equals(Optional.of(SwapPhase.COPYING)) ? Unit.ITEMS : Unit.ENTRIES;
  }

  private static String state(SwapSummary swap) {
    return switch (swap.state()) {
      case MOVING -> "moving to " + swap.otherInstance();
      case CUT_OVER -> "cut over from " + swap.otherInstance();
      case ABORTING -> "aborting the move to " + swap.otherInstance();
      case FINISHING -> "finishing: deleting the old copy on " + swap.otherInstance();
      case ENDED -> "ended";
    };
  }

  private static String phase(SwapSummary swap) {
    String phase = swap.phase().map(current -> Formats.words(current.name())).orElse("");
    return swap.progress().done() == 0
        ? phase
        : phase + ", " + ProgressBar.describe(swap.progress(), unit(swap));
  }

  private static String copied(SwapSummary swap) {
    StringJoiner text = new StringJoiner(" + ");
    if (swap.items() > 0) {
      text.add(Formats.count(swap.items(), "item") + " (" + Formats.bytes(swap.bytes()) + ")");
    }
    if (swap.replicatedKeys() > 0) {
      text.add(Formats.count(swap.replicatedKeys(), "change"));
    }
    return text.toString();
  }

  private static String nextSteps(List<SwapSummary> swaps) {
    String table = tableArguments(swaps);
    StringJoiner lines = new StringJoiner("\n", "\n\n", "").setEmptyValue("");
    if (!swaps.stream().allMatch(SwapSummary::isSettled)) {
      lines.add("Run swap:status " + table + " --wait to follow the progress.");
    }
    if (swaps.stream().anyMatch(SwapSummary::needsRecovery)) {
      lines.add("Run recover to see how a lost table can be recovered.");
    }
    if (swaps.stream().anyMatch(swap -> swap.actions().contains(JobAction.FINISH))) {
      lines.add("The old copy is kept as of cutover. Run swap:finish " + table + " to delete it,");
      lines.add("or swap:back " + table + " to catch it up and move the table back.");
    }
    return lines.toString();
  }

  /** Names the table for a suggested command, which would otherwise act on the default account. */
  private static String tableArguments(List<SwapSummary> swaps) {
    String table = swaps.size() == 1 ? swaps.get(0).table() : "TABLE";
    List<String> accounts = swaps.stream().map(SwapSummary::account).distinct().toList();
    String account =
        accounts.size() == 1 ? AccountOption.unlessDefault(accounts.get(0)) : "ACCOUNT";
    return account.isEmpty() ? table : table + " --account " + account;
  }
}
