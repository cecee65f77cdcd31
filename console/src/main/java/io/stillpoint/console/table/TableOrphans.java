package io.stillpoint.console.table;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists orphans together with the commands that would delete them (DROP-11). */
@Command(
    name = "table:orphans",
    header = "Lists stored data that belongs to no registered table.",
    description =
        "Restoring a database to an earlier time can leave orphaned data or whole orphaned tables. Delete them with table:reclaim.",
    footer = "  table:orphans --json")
public final class TableOrphans extends ReadOnlyCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    List<OrphanSummary> rows = new ArrayList<>(shell.service(Tables.class).orphans());
    // The engine does not search a rejected instance, and does not know one whose bundle is down.
    for (BackendSummary instance : Instances.list(shell)) {
      if (!instance.status().equals("SERVING")
          && rows.stream().noneMatch(row -> row.instance().equals(instance.instance()))) {
        rows.add(
            new OrphanSummary(
                instance.instance(),
                "",
                OptionalLong.empty(),
                "Not searched. " + instance.reason()));
      }
    }
    return output.render(rows, TableOrphans::format);
  }

  private static String format(List<OrphanSummary> orphans) {
    TextTable table = new TextTable("INSTANCE", "ORPHAN", "#SIZE", "DETAIL");
    Map<String, String> namesByInstance = new TreeMap<>();
    for (OrphanSummary orphan : orphans) {
      table.row(orphan.instance(), orphan.name(), Formats.bytes(orphan.bytes()), orphan.problem());
      if (!orphan.name().isEmpty()) {
        namesByInstance.merge(orphan.instance(), " " + orphan.name(), String::concat);
      }
    }
    StringJoiner commands =
        new StringJoiner("\n", "\n\nTo delete these permanently:\n", "").setEmptyValue("");
    namesByInstance.forEach(
        (instance, names) -> commands.add("  table:reclaim " + instance + names));
    return orphans.isEmpty() ? "No orphans." : table.toString() + commands;
  }
}
