package io.stillpoint.bench.workload;

import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** Formats results as aligned Markdown tables, with a row per workload and a column per server. */
public record ResultTables(Results results) {
  /** Returns a table of rates and a table of latencies for each load. */
  public String format() {
    StringJoiner text = new StringJoiner("\n");
    for (String load : results.scenarios().stream().map(Scenario::load).distinct().toList()) {
      List<Scenario> columns =
          results.scenarios().stream().filter(scenario -> scenario.load().equals(load)).toList();
      text.add(load + ":\n");
      text.add(table("Requests/s (× dynoxide)", columns, results::formatRate));
      text.add(table("p50 / p99 in ms", columns, this::formatLatency));
    }
    return text.toString();
  }

  private String formatLatency(Scenario scenario, Workload workload) {
    Figures measured = results.require(scenario, workload);
    return String.format(Locale.ROOT, "%.2f / %.1f", measured.p50Millis(), measured.p99Millis());
  }

  private String table(
      String title, List<Scenario> columns, BiFunction<Scenario, Workload, String> cell) {
    StringBuilder table = new StringBuilder(row(title, columns, Scenario::server));
    table.append(row("---", columns, column -> "---:"));
    for (Workload workload : Workload.values()) {
      Predicate<Scenario> measured = column -> results.of(column).containsKey(workload);
      if (columns.stream().anyMatch(measured)) {
        table.append(
            row(
                workload.title(),
                columns,
                column -> measured.test(column) ? cell.apply(column, workload) : ""));
      }
    }
    return table.toString();
  }

  private static String row(String title, List<Scenario> columns, Function<Scenario, String> cell) {
    StringBuilder row = new StringBuilder("| %-27s |".formatted(title));
    for (Scenario column : columns) {
      row.append(
          (" %" + Math.max(14, column.server().length()) + "s |").formatted(cell.apply(column)));
    }
    return row + "\n";
  }
}
