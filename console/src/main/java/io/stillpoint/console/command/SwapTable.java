package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapSummary;
import java.util.List;
import java.util.Locale;

/** Swaps as every command shows them. */
final class SwapTable {
  private static final long PERCENT = 100;

  private SwapTable() {}

  static String of(List<SwapSummary> rows, boolean json) {
    return json ? json(rows) : text(rows);
  }

  private static String text(List<SwapSummary> rows) {
    TextTable table =
        new TextTable(
            "TABLE",
            "ON",
            "OTHER SIDE",
            "STATE",
            "PROGRESS",
            "#COPIED",
            "#BYTES",
            "#CARRIED",
            "#PAUSE MS",
            "PROBLEM");
    for (SwapSummary row : rows) {
      table.row(
          row.table(),
          row.servingInstance(),
          row.otherInstance(),
          row.state(),
          progress(row),
          Long.toString(row.entries()),
          Long.toString(row.bytes()),
          Long.toString(row.replicatedKeys()),
          Long.toString(row.pauseMillis()),
          row.problem());
    }
    return table + next(rows);
  }

  /** What somebody may want to do next, after the rows; empty if every swap has ended. */
  private static String next(List<SwapSummary> rows) {
    String name = rows.size() == 1 ? rows.get(0).table() : "TABLE";
    StringBuilder text = new StringBuilder();
    if (rows.stream().anyMatch(row -> !row.isSettled())) {
      text.append("\nswap:status ").append(name).append(" --wait shows how it goes on.");
    }
    if (rows.stream().anyMatch(row -> row.state().equals("HOLD"))) {
      text.append("\nHOLD keeps both sides alike: swap:finish ")
          .append(name)
          .append(" ends that, swap:back ")
          .append(name)
          .append(" moves the table back.");
    }
    return text.isEmpty() ? "" : "\n" + text;
  }

  /** One line for somebody who waits. */
  static String line(SwapSummary row) {
    return String.format(
        Locale.ROOT,
        "%s: %s%s, %,d entries copied, %,d bytes, %,d keys carried over%s",
        row.table(),
        row.state(),
        progress(row).isEmpty() ? "" : " " + progress(row),
        row.entries(),
        row.bytes(),
        row.replicatedKeys(),
        row.problem().isEmpty() ? "" : ": " + row.problem());
  }

  /** What is being done, how much of it, how fast, and how long it goes on. */
  private static String progress(SwapSummary row) {
    Progress pace = row.progress();
    StringBuilder text = new StringBuilder(row.phase());
    if (pace.total() > 0) {
      // More may be there by now than at the count.
      text.append(' ').append(Math.min(PERCENT, PERCENT * pace.done() / pace.total())).append('%');
    }
    if (pace.perSecond() > 0) {
      text.append(String.format(Locale.ROOT, " %,d/s", pace.perSecond()));
    }
    pace.secondsLeft().ifPresent(left -> text.append(' ').append(left).append(" s left"));
    return text.toString();
  }

  private static String json(List<SwapSummary> rows) {
    return Json.array(
        rows,
        (json, row) -> {
          json.writeStringField("account", row.account());
          json.writeStringField("table", row.table());
          json.writeStringField("on", row.servingInstance());
          json.writeStringField("otherSide", row.otherInstance());
          json.writeStringField("state", row.state());
          json.writeStringField("doing", row.phase());
          json.writeNumberField("done", row.progress().done());
          json.writeNumberField("total", row.progress().total());
          json.writeNumberField("perSecond", row.progress().perSecond());
          Json.number(json, "secondsLeft", row.progress().secondsLeft());
          json.writeNumberField("entries", row.entries());
          json.writeNumberField("bytes", row.bytes());
          json.writeNumberField("carried", row.replicatedKeys());
          json.writeNumberField("dirty", row.dirtyKeys());
          json.writeNumberField("switches", row.cutovers());
          json.writeNumberField("pauses", row.pauses());
          json.writeNumberField("pauseMillis", row.pauseMillis());
          json.writeStringField("began", row.startedAt().toString());
          json.writeStringField("changed", row.updatedAt().toString());
          json.writeStringField("problem", row.problem());
        });
  }
}
