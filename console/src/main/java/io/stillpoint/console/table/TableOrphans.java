package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists orphans together with the commands that would delete them (DROP-11). */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:orphans")
@Command(
    header = "Lists stored data that belongs to no registered table.",
    description =
        "Restoring a database to an earlier time can leave orphaned data or whole orphaned tables. Delete them with table:reclaim.",
    footer = "  table:orphans --json")
public final class TableOrphans extends ReadOnlyCommand {
  @Reference volatile Optional<Tables> tableService;
  @Reference Instances instances;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    List<OrphanSummary> rows = new ArrayList<>(require(tableService).orphans());
    // The engine does not search a rejected instance, and does not know one whose bundle is down.
    for (BackendSummary instance : instances.list()) {
      if (instance.status() != BackendSummary.Status.SERVING
          && rows.stream().noneMatch(row -> row.instance().equals(instance.instance()))) {
        rows.add(
            new OrphanSummary(
                instance.instance(),
                "",
                OptionalLong.empty(),
                Optional.of("Not searched. " + instance.reason().orElse(""))));
      }
    }
    return output.render(rows, TableOrphans::format);
  }

  private static String format(List<OrphanSummary> orphans) {
    TextTable table = new TextTable("INSTANCE", "ORPHAN", "#SIZE", "DETAIL");
    Map<String, String> namesByInstance = new TreeMap<>();
    for (OrphanSummary orphan : orphans) {
      table.row(
          orphan.instance(),
          orphan.name(),
          Formats.bytes(orphan.bytes()),
          orphan.problem().orElse(""));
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
