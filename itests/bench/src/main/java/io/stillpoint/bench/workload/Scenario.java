package io.stillpoint.bench.workload;

import java.util.Locale;

/**
 * The conditions under which workloads are measured.
 *
 * @param build the folder of another Stillpoint build; empty for this project
 * @param delayMillis the delay added to each PostgreSQL round trip
 * @param items the number of items in each table
 */
public record Scenario(Backend backend, String build, int delayMillis, int items, int connections) {
  static final int STANDARD_ITEMS = 10_000;
  public static final int STANDARD_CONNECTIONS = 32;

  /** Returns the conditions that the rate targets and the chart refer to. */
  static Scenario standard(Backend backend) {
    return new Scenario(backend, "", 0, STANDARD_ITEMS, STANDARD_CONNECTIONS);
  }

  /** Returns the same load on a backend of this build, without a delay. */
  Scenario on(Backend other) {
    return new Scenario(other, "", 0, items, connections);
  }

  /** Describes the server, such as "PostgreSQL + 1 ms". */
  String server() {
    return backend.title()
        + (delayMillis == 0 ? "" : " + " + delayMillis + " ms")
        + (build.isEmpty() ? "" : " of " + build);
  }

  /** Describes the load, such as "10,000 items, 32 connections". */
  String load() {
    return String.format(
        Locale.ROOT, "%,d items, %d connection%s", items, connections, connections == 1 ? "" : "s");
  }

  @Override
  public String toString() {
    return server() + ", " + load();
  }
}
