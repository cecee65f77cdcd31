package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows who is using the servers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("top")
@Command(
    header = "Shows the busiest tables, access keys and partition keys.",
    description =
        "Covers the last 10 to 30 seconds, and the 50 busiest of each other server. Partition keys are only this server's, and need the grant to read items. Ranks by the time that requests took.",
    footer = {"  top", "  top --limit 50 --json"})
public final class Top extends ReadOnlyCommand {
  @Reference volatile Optional<RequestStatistics> statisticsService;
  @Reference volatile Optional<Servers> serverService;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The rows in each list (default: ${DEFAULT-VALUE}).")
  long limit = 10;

  @Option(names = "--local", description = "Cover only this server.")
  boolean local;

  @Mixin OutputFormat output;

  record Busiest(
      List<Usage.Traffic> tables,
      List<Usage.Traffic> accessKeys,
      List<Usage.HotKey> partitionKeys,
      String partitionKeysScope) {}

  @Override
  protected String execute() {
    if (limit == 0) {
      throw usageError("--limit must be at least 1");
    }
    Usage usage = require(statisticsService).usage();
    List<Usage.Traffic> tables = new ArrayList<>(usage.tables());
    List<Usage.Traffic> accessKeys = new ArrayList<>(usage.accessKeys());
    for (Servers.Activity other : otherServers()) {
      tables.addAll(other.tables());
      accessKeys.addAll(other.accessKeys());
    }
    List<Usage.HotKey> keys =
        invoker().may(Permission.READ_ITEMS) ? usage.partitionKeys() : List.of();
    return output.render(
        new Busiest(
            first(totals(tables)), first(totals(accessKeys)), first(keys), "this server only"),
        Top::format);
  }

  private List<Servers.Activity> otherServers() {
    try {
      return local
          ? List.of()
          : serverService.stream()
              .flatMap(servers -> servers.others().stream())
              .map(Servers.Summary::activity)
              .toList();
    } catch (AdminException e) {
      ProgressReporter.printToSession("This covers only this server. " + e.getMessage());
      return List.of();
    }
  }

  /** Adds up the rows that have one name, and ranks them. */
  private static List<Usage.Traffic> totals(List<Usage.Traffic> rows) {
    Map<List<String>, Usage.Traffic> byName = new LinkedHashMap<>();
    rows.forEach(row -> byName.merge(List.of(row.account(), row.name()), row, Usage.Traffic::plus));
    return byName.values().stream()
        .sorted(Comparator.comparingDouble(Usage.Traffic::busySeconds).reversed())
        .toList();
  }

  private <T> List<T> first(List<T> ranked) {
    return ranked.stream().limit(limit).toList();
  }

  private static String format(Busiest busiest) {
    TextTable keys =
        new TextTable(
            "PARTITION KEY (THIS SERVER ONLY)", "ACCOUNT", "TABLE", "INDEX", "#ACCESSES/S");
    for (Usage.HotKey key : busiest.partitionKeys()) {
      keys.row(key.key(), key.account(), key.table(), key.index(), rate(key.accessesPerSecond()));
    }
    String text =
        TextTable.join(
            traffic("TABLE", busiest.tables(), true),
            traffic("ACCESS KEY", busiest.accessKeys(), false),
            keys);
    return text.isEmpty() ? "No table was used in the last 10 seconds." : text;
  }

  private static TextTable traffic(String heading, List<Usage.Traffic> rows, boolean hasUnits) {
    TextTable text =
        new TextTable(
            heading,
            "ACCOUNT",
            "#REQUESTS/S",
            "#READ UNITS/S",
            "#WRITE UNITS/S",
            "#THROTTLES/S",
            "#MEAN LATENCY");
    for (Usage.Traffic row : rows) {
      text.row(
          row.name(),
          row.account(),
          rate(row.requestsPerSecond()),
          hasUnits ? rate(row.readUnitsPerSecond()) : "",
          hasUnits ? rate(row.writeUnitsPerSecond()) : "",
          rate(row.throttlesPerSecond()),
          rate(1000 * row.busySeconds() / row.requestsPerSecond()) + " ms");
    }
    return text;
  }

  private static String rate(double value) {
    return String.format(Locale.ROOT, "%,.1f", value);
  }
}
