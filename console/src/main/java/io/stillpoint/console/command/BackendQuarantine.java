package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.QuarantineSummary;
import io.stillpoint.plugins.RejectedFile;
import java.util.ArrayList;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:quarantine}: what is not let in, or not let on. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "quarantine")
public final class BackendQuarantine extends ShellCommand {
  private static final String LIFT = "--lift";
  private static final Usage USAGE =
      new Usage(
          "backend:quarantine",
          "[--lift INSTANCE] [--json]",
          "Lists the backend instances whose code failed, with those that are put aside for it, and"
              + " the files of deploy/ that were refused. --lift: forgets what an instance has done"
              + " and lets it serve at once.",
          List.of("backend:quarantine", "backend:quarantine --lift archive"));

  private final Engine engine;

  @Activate
  public BackendQuarantine(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String quarantine(String... words) {
    return run(words);
  }

  @Override
  boolean changes(Arguments arguments) {
    return arguments.option(LIFT, null) != null;
  }

  /** One of either kind. */
  private record Row(String what, String state, int failures, long secondsLeft, String cause) {}

  @Override
  String answer(Arguments arguments) {
    String lifted = arguments.option(LIFT, null);
    if (lifted != null) {
      engine.quarantine().lift(lifted);
      return "Lifted: " + lifted + " serves if its database does.";
    }
    List<Row> rows = rows();
    return arguments.wantsJson() ? json(rows) : text(rows);
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (QuarantineSummary one : engine.quarantine().list()) {
      long left = (one.remaining().toMillis() + 999) / 1000;
      rows.add(
          new Row(
              one.instance(),
              left > 0 ? "QUARANTINE" : "WATCHED",
              one.failures(),
              left,
              "It " + one.cause() + "."));
    }
    for (RejectedFile one : engine.plugins().rejectedFiles()) {
      rows.add(new Row("deploy/" + one.name(), "REFUSED", 1, 0, one.reason()));
    }
    return rows;
  }

  private static String text(List<Row> rows) {
    if (rows.isEmpty()) {
      return "No backend has failed, and no file of deploy/ was refused.";
    }
    TextTable table = new TextTable("WHAT", "STATE", "FAILURES", "LEFT", "CAUSE");
    for (Row row : rows) {
      table.row(
          row.what(),
          row.state(),
          String.valueOf(row.failures()),
          row.secondsLeft() == 0 ? "" : row.secondsLeft() + " s",
          row.cause());
    }
    return table.toString();
  }

  private static String json(List<Row> rows) {
    return Json.array(
        rows,
        (json, row) -> {
          json.writeStringField("what", row.what());
          json.writeStringField("state", row.state());
          json.writeNumberField("failures", row.failures());
          json.writeNumberField("secondsLeft", row.secondsLeft());
          json.writeStringField("cause", row.cause());
        });
  }
}
