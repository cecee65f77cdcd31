package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.plugins.PluginChange;
import java.util.StringJoiner;

/** Formats the result of installing, updating or uninstalling a backend bundle. */
final class PluginChangeFormatter {
  private PluginChangeFormatter() {}

  /** Renders an install or update, and fails the command if an instance is not serving. */
  static String renderOrFail(PluginChange change, OutputFormat output) {
    String report = output.render(change, PluginChangeFormatter::format);
    if (change.kind() == PluginChange.Kind.DEFERRED) {
      throw CommandException.failedWithOutput(
          report, "The change is saved, but not in effect. Restart this server.");
    } else if (!change.notServing().isEmpty()) {
      throw CommandException.failedWithOutput(
          report,
          "%s %s remains installed, but these instances are not serving: %s. Run instance:diag %s."
              .formatted(
                  change.bundle(),
                  change.after(),
                  Formats.names(change.notServing()),
                  change.notServing().get(0)));
    }
    return report;
  }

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
    return change.headline()
        + (change.after().isEmpty() ? "" : " Serving: " + Formats.names(change.serving()) + ".");
  }
}
