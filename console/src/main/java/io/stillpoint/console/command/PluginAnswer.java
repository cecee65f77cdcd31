package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.plugins.PluginChange;
import java.util.List;

/** What the commands that change bundles print. */
final class PluginAnswer {
  private PluginAnswer() {}

  static String of(PluginChange change, boolean json) {
    return json ? json(change) : text(change);
  }

  private static String text(PluginChange change) {
    StringBuilder text = new StringBuilder();
    if (change.before().isEmpty()) {
      text.append("Installed ").append(change.bundle()).append(' ').append(change.after());
    } else if (change.after().isEmpty()) {
      text.append("Uninstalled ").append(change.bundle()).append(' ').append(change.before());
    } else {
      text.append("Updated ").append(change.bundle()).append(' ').append(change.before());
      text.append(" to ").append(change.after());
    }
    text.append('.');
    if (!change.after().isEmpty()) {
      text.append(" Serving: ").append(names(change.serving())).append('.');
    }
    if (!change.pause().isZero()) {
      text.append('\n').append(change.callsInFlight()).append(" calls were under way");
      if (change.callsAborted() > 0) {
        text.append(" (").append(change.callsAborted()).append(" did not end in time)");
      }
      text.append(", ").append(change.callsParked()).append(" waited, for at most ");
      text.append(change.pause().toMillis()).append(" ms.");
    }
    if (!change.note().isEmpty()) {
      text.append('\n').append(change.note().strip());
    }
    return text.toString();
  }

  private static String names(List<String> names) {
    return names.isEmpty() ? "nothing" : String.join(", ", names);
  }

  private static String json(PluginChange change) {
    return Json.object(
        change,
        (json, row) -> {
          json.writeStringField("bundle", row.bundle());
          json.writeStringField("backend", row.backend());
          json.writeStringField("before", row.before());
          json.writeStringField("after", row.after());
          Json.texts(json, "serving", row.serving());
          json.writeNumberField("callsUnderWay", row.callsInFlight());
          json.writeNumberField("callsLeft", row.callsAborted());
          json.writeNumberField("callsHeld", row.callsParked());
          json.writeNumberField("pauseMillis", row.pause().toMillis());
          json.writeStringField("note", row.note());
        });
  }
}
