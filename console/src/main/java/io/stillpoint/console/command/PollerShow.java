package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.PollerStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code poller:status} (OPS-4). */
@Component(service = Command.class)
@GogoCommand(scope = "poller", function = "status")
public final class PollerShow extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "poller:status",
          "[--json]",
          "Shows what the engine does by itself: its last look and the next, what woke it, tables"
              + " being created and deleted, indexes being filled, data that cannot be dropped yet"
              + " and who uses it. Tables that move to another instance are in swap:status.",
          List.of("poller:status", "poller:status --json"));

  private final Engine engine;

  @Activate
  public PollerShow(@Reference Engine engine) {
    super(USAGE, false);
    this.engine = engine;
  }

  public String status(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    PollerStatus status = engine.poller().status();
    return arguments.wantsJson() ? json(status) : text(status);
  }

  private static String text(PollerStatus status) {
    TextTable facts = new TextTable("FIELD", "VALUE");
    facts.row("state", status.state());
    facts.row("looks", Long.toString(status.passes()));
    facts.row("last look", status.lastPass().map(PollerShow::time).orElse("never"));
    facts.row("it took", status.lastPassDuration().toMillis() + " ms");
    facts.row(
        "next look",
        status.nextWake().map(PollerShow::time).orElse("within 10 s, or when something wakes it"));
    facts.row(
        "woken by",
        new TreeMap<>(status.wakes())
            .entrySet().stream()
                .map(wake -> wake.getKey() + " " + wake.getValue())
                .collect(Collectors.joining(", ")));
    if (!status.problem().isEmpty()) {
      facts.row("problem", status.problem());
    }
    StringBuilder text = new StringBuilder(facts.toString());
    if (!status.operations().isEmpty()) {
      TextTable table = new TextTable("OPERATION", "TABLE", "INSTANCE", "DUE");
      for (PollerStatus.Operation row : status.operations()) {
        table.row(
            row.name(), row.table(), row.instance(), row.due().map(PollerShow::time).orElse(""));
      }
      text.append("\n\n").append(table);
    }
    if (!status.backfills().isEmpty()) {
      TextTable table = new TextTable("INDEX", "TABLE", "INSTANCE", "STATE", "#ITEMS", "PROBLEM");
      for (PollerStatus.Backfill row : status.backfills()) {
        table.row(
            row.index(),
            row.table(),
            row.instance(),
            row.state(),
            Long.toString(row.items()),
            row.problem());
      }
      text.append("\n\n").append(table);
    }
    if (!status.drops().isEmpty()) {
      TextTable table = new TextTable("DROP", "INSTANCE", "USED BY", "DATA", "MODE", "SINCE");
      for (PollerStatus.Drop row : status.drops()) {
        table.row(
            row.table(),
            row.instance(),
            row.session().isEmpty() ? "nobody: see the log" : row.session(),
            row.object(),
            row.lockMode(),
            row.heldSince().map(PollerShow::time).orElse(""));
      }
      text.append("\n\n").append(table);
    }
    return text.toString();
  }

  private static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String json(PollerStatus status) {
    return Json.object(
        status,
        (json, row) -> {
          json.writeStringField("state", row.state());
          json.writeNumberField("passes", row.passes());
          json.writeStringField("lastPass", row.lastPass().map(Instant::toString).orElse(null));
          json.writeNumberField("lastPassMillis", row.lastPassDuration().toMillis());
          json.writeStringField("nextWake", row.nextWake().map(Instant::toString).orElse(null));
          json.writeObjectFieldStart("wakes");
          for (Map.Entry<String, Long> wake : new TreeMap<>(row.wakes()).entrySet()) {
            json.writeNumberField(wake.getKey(), wake.getValue());
          }
          json.writeEndObject();
          json.writeArrayFieldStart("operations");
          for (PollerStatus.Operation operation : row.operations()) {
            json.writeStartObject();
            json.writeStringField("name", operation.name());
            json.writeStringField("account", operation.account());
            json.writeStringField("table", operation.table());
            json.writeStringField("instance", operation.instance());
            json.writeStringField("due", operation.due().map(Instant::toString).orElse(null));
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeArrayFieldStart("indexBuilds");
          for (PollerStatus.Backfill build : row.backfills()) {
            json.writeStartObject();
            json.writeStringField("index", build.index());
            json.writeStringField("table", build.table());
            json.writeStringField("instance", build.instance());
            json.writeStringField("state", build.state());
            json.writeNumberField("items", build.items());
            json.writeStringField("problem", build.problem());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeArrayFieldStart("drops");
          for (PollerStatus.Drop drop : row.drops()) {
            json.writeStartObject();
            json.writeStringField("table", drop.table());
            json.writeStringField("instance", drop.instance());
            json.writeStringField("session", drop.session());
            json.writeStringField("data", drop.object());
            json.writeStringField("mode", drop.lockMode());
            json.writeStringField("since", drop.heldSince().map(Instant::toString).orElse(null));
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeStringField("problem", row.problem());
        });
  }
}
