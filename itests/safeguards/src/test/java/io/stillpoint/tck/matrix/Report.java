package io.stillpoint.tck.matrix;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes matrix results as tab-separated values and as a Markdown table. */
final class Report {
  private static final List<String> COLUMNS =
      List.of(
          "n",
          "semantic",
          "row",
          "backend",
          "removed",
          "expected",
          "read",
          "verdict",
          "reader",
          "versions",
          "commit",
          "uncommitted");

  private Report() {}

  /** Writes {@code matrix.tsv} and {@code matrix.md} to the folder. */
  static void write(List<Matrix.Outcome> outcomes, Versions versions, Path folder)
      throws Exception {
    Files.createDirectories(folder);
    StringBuilder table = new StringBuilder(String.join("\t", COLUMNS)).append('\n');
    StringBuilder page =
        new StringBuilder(
            """
            | # | Row | Backend | Without | Expected | Read | Verdict |
            | --- | --- | --- | --- | --- | --- | --- |
            """);
    for (int i = 0; i < outcomes.size(); i++) {
      Matrix.Outcome outcome = outcomes.get(i);
      Row row = outcome.row();
      String removed = row.isControl() ? row.removed().name() : "";
      String expected = text(row.expected());
      String read = outcome.problem().isEmpty() ? text(inOrder(outcome)) : outcome.problem();
      table
          .append(
              String.join(
                  "\t",
                  Integer.toString(i + 1),
                  row.requirement(),
                  row.name(),
                  row.store().title(),
                  removed,
                  expected,
                  read.replaceAll("\\s+", " "),
                  outcome.verdict().name(),
                  versions.reader(row.store()),
                  versions.database(row.store()),
                  versions.commit(),
                  versions.uncommitted()))
          .append('\n');
      page.append("| ")
          .append(
              String.join(
                  " | ",
                  Integer.toString(i + 1),
                  row.requirement() + " " + row.name(),
                  row.store().title(),
                  removed,
                  expected,
                  read.replaceAll("\\s+", " "),
                  outcome.verdict().name().toLowerCase(java.util.Locale.ROOT)))
          .append(" |\n");
    }
    Files.writeString(folder.resolve("matrix.tsv"), table);
    Files.writeString(folder.resolve("matrix.md"), page);
  }

  private static Map<String, String> inOrder(Matrix.Outcome outcome) {
    Map<String, String> ordered = new java.util.LinkedHashMap<>();
    outcome
        .row()
        .expected()
        .keySet()
        .forEach(key -> ordered.put(key, outcome.reading().getOrDefault(key, "nothing")));
    return ordered;
  }

  private static String text(Map<String, String> values) {
    return values.entrySet().stream()
        .map(value -> value.getKey() + " " + value.getValue())
        .collect(Collectors.joining("; "));
  }
}
