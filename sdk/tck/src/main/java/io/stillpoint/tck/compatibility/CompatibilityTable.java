package io.stillpoint.tck.compatibility;

import io.stillpoint.tck.compatibility.ContractResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads and updates the Markdown compatibility table, which has one row per contract and one column
 * per backend (VEND-4).
 */
public final class CompatibilityTable {
  private static final String HEADER_PREFIX = "| Contract |";

  /** Keyed by contract, then by backend. */
  private final Map<String, Map<String, Outcome>> outcomes = new TreeMap<>();

  private final Set<String> backends = new TreeSet<>();

  /**
   * Merges test results into the table of a Markdown page. Cells without a new result keep their
   * value.
   *
   * @param arguments the page, followed by the result folders
   */
  public static void main(String... arguments) throws IOException {
    Path page = Path.of(arguments[0]);
    List<String> lines = Files.readAllLines(page);
    CompatibilityTable table = read(lines);
    for (String folder : Arrays.asList(arguments).subList(1, arguments.length)) {
      ContractResult.readAll(Path.of(folder)).forEach(table::put);
    }
    List<String> written = new ArrayList<>(lines.subList(0, tableStart(lines)));
    written.addAll(table.lines());
    written.addAll(lines.subList(tableEnd(lines), lines.size()));
    Files.write(page, written);
  }

  /** Parses the table from the lines of a page. Returns an empty table if the page has none. */
  public static CompatibilityTable read(List<String> page) {
    CompatibilityTable table = new CompatibilityTable();
    List<List<String>> rows =
        page.subList(tableStart(page), tableEnd(page)).stream()
            .map(CompatibilityTable::cells)
            .toList();
    // Skip the header and separator rows.
    for (List<String> row : rows.subList(Math.min(2, rows.size()), rows.size())) {
      for (int i = 1; i < row.size(); i++) {
        table.put(new ContractResult(rows.get(0).get(i), row.get(0), Outcome.of(row.get(i))));
      }
    }
    return table;
  }

  private static int tableStart(List<String> page) {
    int line = 0;
    while (line < page.size() && !page.get(line).startsWith(HEADER_PREFIX)) {
      line++;
    }
    return line;
  }

  private static int tableEnd(List<String> page) {
    int line = tableStart(page);
    while (line < page.size() && page.get(line).startsWith("|")) {
      line++;
    }
    return line;
  }

  private static List<String> cells(String row) {
    return Arrays.stream(row.split("\\|")).skip(1).map(String::strip).toList();
  }

  private void put(ContractResult result) {
    backends.add(result.backend());
    outcomes
        .computeIfAbsent(result.contract(), contract -> new TreeMap<>())
        .put(result.backend(), result.outcome());
  }

  /** Returns the recorded outcome, or {@code NOT_RUN} if there is none. */
  public Outcome outcome(String backend, String contract) {
    return outcomes.getOrDefault(contract, Map.of()).getOrDefault(backend, Outcome.NOT_RUN);
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(HEADER_PREFIX + row(backends));
    lines.add("| --- |" + " --- |".repeat(backends.size()));
    for (String contract : outcomes.keySet()) {
      lines.add(
          "| "
              + contract
              + " |"
              + row(backends.stream().map(each -> outcome(each, contract)).toList()));
    }
    return lines;
  }

  private static String row(Iterable<?> cells) {
    StringBuilder row = new StringBuilder();
    cells.forEach(cell -> row.append(' ').append(cell).append(" |"));
    return row.toString();
  }
}
