package io.stillpoint.console.swap;

import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import picocli.CommandLine.Command;

/** Reverses the cutover of swaps. */
@Command(
    name = "swap:back",
    header = "Moves a table back after cutover.",
    description =
        "Catches up the old copy with the writes made since cutover, then cuts over to it.")
public final class SwapBack extends SwapControlCommand {
  @Override
  List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames) {
    return swaps.back(accountId, tableNames);
  }
}
