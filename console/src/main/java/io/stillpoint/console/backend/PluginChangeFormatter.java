package io.stillpoint.console.backend;

import io.stillpoint.console.output.Formats;
import io.stillpoint.plugins.PluginChange;
import java.util.StringJoiner;

/** Formats the result of installing, updating or uninstalling a backend bundle. */
final class PluginChangeFormatter {
  private PluginChangeFormatter() {}

  static String format(PluginChange change) {
    StringJoiner lines = new StringJoiner("\n").add(headline(change));
    if (!change.pause().isZero()) {
      lines.add(
          "Requests were suspended for %s. Calls in flight: %s (%s timed out). Calls delayed: %s."
              .formatted(
                  Formats.duration(change.pause()),
                  change.callsInFlight(),
                  change.callsAborted(),
                  change.callsParked()));
    }
    return lines.add(change.note().strip()).toString().strip();
  }

  private static String headline(PluginChange change) {
    if (change.after().isEmpty()) {
      return "Uninstalled %s %s.".formatted(change.bundle(), change.before());
    }
    String action =
        change.before().isEmpty()
            ? "Installed " + change.bundle()
            : "Updated %s from %s to".formatted(change.bundle(), change.before());
    return "%s %s. Serving: %s.".formatted(action, change.after(), Formats.names(change.serving()));
  }
}
