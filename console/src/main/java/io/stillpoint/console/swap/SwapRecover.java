package io.stillpoint.console.swap;

import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import picocli.CommandLine.Command;

/** Falls back to the old copies of tables that the swap target has lost. */
@Command(
    name = "swap:recover",
    header = "Restores a lost table from the old copy kept by its swap.",
    description =
        "The table returns to its contents at cutover; later writes are lost. The command is rejected while the target still has the table.")
public final class SwapRecover extends SwapControlCommand {
  @Override
  List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames) {
    return swaps.recover(accountId, tableNames);
  }
}
