package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the poller's activity and the pending background work (OPS-4). */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("poller:status")
@Command(
    header = "Shows pending background work and what blocks it.",
    description =
        "Lists tables being created or deleted, index backfills, and drops that another database session is blocking. For swaps, use swap:status.",
    footer = "  poller:status --json")
public final class PollerStatusCommand extends ReadOnlyCommand {
  private static final Map<String, String> WAKE_REASONS =
      Map.of(
          "due",
          "Scheduled table or index change",
          "instance",
          "Backend instance changed",
          "operator",
          "poller:wake command",
          "start",
          "Server startup",
          "table",
          "Unfinished table operation",
          "timer",
          "Periodic check");

  @Reference volatile Optional<Poller> pollerService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(pollerService).status(),
        status ->
            TextTable.join(
                overview(status),
                operations(status),
                backfills(status),
                drops(status),
                remedies(status),
                wakes(status)));
  }

  private static TextTable overview(PollerStatus status) {
    return TextTable.fields()
        .field("State", Formats.words(status.state().name()))
        .field("Checks since startup", Formats.count(status.passes()))
        .field("Last check", status.lastPass().map(Formats::time).orElse("never"))
        .field("Last check duration", Formats.duration(status.lastPassDuration()))
        .field("Next check", status.nextWake().map(Formats::time).orElse("within 10 s"))
        .field("Problem", status.problem());
  }

  private static TextTable operations(PollerStatus status) {
    TextTable table =
        new TextTable("PENDING OPERATION", "TABLE", "INSTANCE", "SCHEDULED FOR", "PROBLEM");
    for (PollerStatus.Operation row : status.operations()) {
      table.row(
          row.name(),
          row.table(),
          row.instance(),
          row.due().map(Formats::time).orElse(""),
          row.problem().orElse(""));
    }
    return table;
  }

  private static TextTable backfills(PollerStatus status) {
    TextTable table =
        new TextTable("INDEX", "TABLE", "INSTANCE", "STATE", "#ITEMS SCANNED", "PROBLEM");
    for (PollerStatus.Backfill row : status.backfills()) {
      table.row(
          row.index(),
          row.table(),
          row.instance(),
          Formats.words(row.state().name()),
          Formats.count(row.items()),
          row.problem().orElse(""));
    }
    return table;
  }

  private static TextTable drops(PollerStatus status) {
    TextTable table =
        new TextTable(
            "DEFERRED DROP",
            "INSTANCE",
            "SINCE",
            "#SNAPSHOT",
            "BLOCKED BY",
            "TRANSACTION START",
            "LOCKS");
    for (PollerStatus.Drop drop : status.drops()) {
      String since = Formats.time(drop.since());
      if (drop.holders().isEmpty()) {
        table.row(drop.table(), drop.instance(), since, "", "unknown (see the log)", "", "");
      }
      for (PollerStatus.Holder holder : drop.holders()) {
        table.row(
            drop.table(),
            drop.instance(),
            since,
            holder.snapshot().map(snapshot -> Long.toString(snapshot.id())).orElse(""),
            holder.snapshot().map(snapshot -> snapshot.purpose() + ", ").orElse("")
                + holder.session(),
            holder.heldSince().map(Formats::time).orElse(""),
            String.join(", ", holder.lockModes())
                + " on "
                + Formats.count(holder.objects().size(), "object"));
      }
    }
    return table;
  }

  private static TextTable remedies(PollerStatus status) {
    List<PollerStatus.Holder> holders =
        status.drops().stream().flatMap(drop -> drop.holders().stream()).toList();
    TextTable remedies = TextTable.fields();
    if (holders.stream().anyMatch(holder -> holder.snapshot().isPresent())) {
      remedies.field("To end a snapshot", "Run snapshot:close with its ID.");
    }
    if (holders.stream().anyMatch(holder -> holder.snapshot().isEmpty())) {
      remedies.field(
          "To end a session",
          "If it is another server's, run poller:status there. Otherwise end it in the database.");
    }
    return remedies;
  }

  private static TextTable wakes(PollerStatus status) {
    TextTable table = new TextTable("TRIGGERED BY", "#TIMES");
    new TreeMap<>(status.wakes())
        .forEach((reason, count) ->
            table.row(WAKE_REASONS.getOrDefault(reason, reason), Formats.count(count)));
    return table;
  }
}
