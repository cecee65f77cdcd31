package io.stillpoint.bench.workload;

import io.stillpoint.support.concurrent.Lookups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;

/** Collects figures by scenario and workload, and stores them as tab-separated values. */
public final class Results {
  private static final String HEADER =
      String.join(
          "\t",
          "backend",
          "build",
          "delay_ms",
          "items",
          "connections",
          "workload",
          "rate",
          "p50_ms",
          "p99_ms",
          "failed",
          "cpu_us",
          "resident_mb");

  private final Map<Scenario, Map<Workload, Figures>> figures =
      new TreeMap<>(
          Comparator.comparingInt(Scenario::items)
              .thenComparingInt(Scenario::connections)
              .thenComparing(Scenario::backend)
              .thenComparing(Scenario::build)
              .thenComparingInt(Scenario::delayMillis));

  /** Adds a measurement, replacing an earlier one of the same scenario and workload. */
  public void put(Scenario scenario, Workload workload, Figures measured) {
    figures.computeIfAbsent(scenario, key -> new EnumMap<>(Workload.class)).put(workload, measured);
  }

  Set<Scenario> scenarios() {
    return figures.keySet();
  }

  Map<Workload, Figures> of(Scenario scenario) {
    return figures.getOrDefault(scenario, Map.of());
  }

  /** Returns the figures of a workload that has been measured. */
  Figures require(Scenario scenario, Workload workload) {
    return Lookups.require(of(scenario), workload);
  }

  /** Formats a measured rate and, if known, its ratio to dynoxide's under the same load. */
  String formatRate(Scenario scenario, Workload workload) {
    double rate = require(scenario, workload).rate();
    Figures peer = of(scenario.on(Backend.DYNOXIDE)).get(workload);
    return peer == null || scenario.backend() == Backend.DYNOXIDE
        ? String.format(Locale.ROOT, "%,.0f", rate)
        : String.format(Locale.ROOT, "%,.0f (%.1f×)", rate, rate / peer.rate());
  }

  /** Adds the figures of a file that {@link #write} created. */
  public void read(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    if (lines.indexOf(HEADER) != 0) {
      throw new IOException(file + " does not hold benchmark results; choose another file");
    }
    for (String line : lines.subList(1, lines.size())) {
      Scanner row = new Scanner(line).useDelimiter("\t").useLocale(Locale.ROOT);
      put(
          new Scenario(
              Backend.valueOf(row.next()), row.next(), row.nextInt(), row.nextInt(), row.nextInt()),
          Workload.valueOf(row.next()),
          new Figures(
              row.nextDouble(),
              row.nextDouble(),
              row.nextDouble(),
              row.nextLong(),
              row.nextDouble(),
              row.nextLong()));
    }
  }

  public void write(Path file) throws IOException {
    List<String> lines = new ArrayList<>(List.of(HEADER));
    for (Scenario scenario : scenarios()) {
      of(scenario).forEach((workload, measured) -> lines.add(row(scenario, workload, measured)));
    }
    Files.write(file, lines);
  }

  private static String row(Scenario scenario, Workload workload, Figures measured) {
    return String.format(
        Locale.ROOT,
        "%s\t%s\t%d\t%d\t%d\t%s\t%.1f\t%.3f\t%.3f\t%d\t%.1f\t%d",
        scenario.backend().name(),
        scenario.build(),
        scenario.delayMillis(),
        scenario.items(),
        scenario.connections(),
        workload.name(),
        measured.rate(),
        measured.p50Millis(),
        measured.p99Millis(),
        measured.failed(),
        measured.cpuMicros(),
        measured.residentMegabytes());
  }
}
