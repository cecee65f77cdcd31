package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.OrphanSummary;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code table:orphans} (DROP-11). */
@Component(service = Command.class)
@GogoCommand(scope = "table", function = "orphans")
public final class TableOrphans extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "table:orphans",
          "[--json]",
          "Lists data in the backends' databases that belongs to no table. A restore to an older"
              + " time may leave such, and whole tables whose name the home instance does not"
              + " know; table:reclaim removes them.",
          List.of("table:orphans", "table:orphans --json"));

  private final Engine engine;

  @Activate
  public TableOrphans(@Reference Engine engine) {
    super(USAGE, false);
    this.engine = engine;
  }

  public String orphans(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    List<OrphanSummary> rows = engine.tables().orphans();
    return arguments.wantsJson() ? json(rows) : text(rows);
  }

  private static String text(List<OrphanSummary> rows) {
    if (rows.isEmpty()) {
      return "All data belongs to a table.";
    }
    TextTable table = new TextTable("INSTANCE", "DATA", "#BYTES", "PROBLEM");
    for (OrphanSummary row : rows) {
      table.row(row.instance(), row.name(), TextTable.number(row.bytes()), row.problem());
    }
    Map<String, List<String>> found =
        rows.stream()
            .filter(row -> !row.name().isEmpty())
            .collect(
                Collectors.groupingBy(
                    OrphanSummary::instance,
                    TreeMap::new,
                    Collectors.mapping(OrphanSummary::name, Collectors.toList())));
    StringBuilder text = new StringBuilder(table.toString());
    if (!found.isEmpty()) {
      text.append("\n\nTo remove it for good:");
      found.forEach(
          (instance, data) ->
              text.append("\n  table:reclaim ")
                  .append(instance)
                  .append(' ')
                  .append(String.join(" ", data)));
    }
    return text.toString();
  }

  private static String json(List<OrphanSummary> rows) {
    return Json.array(
        rows,
        (json, row) -> {
          json.writeStringField("instance", row.instance());
          json.writeStringField("data", row.name());
          Json.number(json, "bytes", row.bytes());
          json.writeStringField("problem", row.problem());
        });
  }
}
