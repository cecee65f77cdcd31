package io.stillpoint.console.snapshot;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.SnapshotCapacity;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.engine.admin.Snapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the open snapshots and each instance's remaining snapshot capacity. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("snapshot:list")
@Command(
    header = "Lists the open snapshots and each instance's free permits.",
    footer = "  snapshot:list --json")
public final class SnapshotList extends ReadOnlyCommand {
  @Reference volatile Optional<Snapshots> snapshotService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    Snapshots snapshots = require(snapshotService);
    return output.render(
        snapshots.list(),
        open -> formatSnapshots(open) + "\n\n" + formatCapacities(snapshots.capacities()));
  }

  private static String formatSnapshots(List<SnapshotSummary> snapshots) {
    TextTable table =
        new TextTable(
            "#ID",
            "TABLE",
            "INSTANCE",
            "SNAPSHOT TIME",
            "#AGE",
            "#ITEMS READ",
            "#ITEMS/S",
            "PURPOSE");
    for (SnapshotSummary row : snapshots) {
      table.row(
          Long.toString(row.id()),
          row.table(),
          row.instance(),
          Formats.time(row.openedAt()),
          Formats.duration(Duration.between(row.openedAt(), Instant.now())),
          Formats.count(row.items()),
          Formats.count(Math.round(row.itemsPerSecond())),
          row.purpose());
    }
    return snapshots.isEmpty() ? "No open snapshots." : table.toString();
  }

  private static String formatCapacities(List<SnapshotCapacity> capacities) {
    TextTable table = new TextTable("INSTANCE", "FREE PERMITS", "STORAGE");
    for (SnapshotCapacity row : capacities) {
      // Show sizes, since an open snapshot can make them grow. instance:info shows all gauges.
      String sizes =
          row.gauges().stream()
              .filter(gauge -> gauge.name().endsWith("_bytes"))
              .map(gauge -> gauge.description() + ": " + Formats.gauge(gauge))
              .collect(Collectors.joining(", "));
      table.row(row.instance(), row.freePermits() + " of " + row.permits(), sizes);
    }
    return table.toString();
  }
}
