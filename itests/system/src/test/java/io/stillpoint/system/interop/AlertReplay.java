package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Evaluates the alert rules with {@code promtool test rules}, on series that continue real scrapes.
 *
 * <p>An outage of a minute becomes one of 40 minutes, between two healthy periods. Counters keep
 * their rates. Ages and lags that grew keep growing, and jump by two days halfway, to stand for an
 * outage of any length.
 */
final class AlertReplay {
  static final Path RULES =
      Path.of(System.getProperty("stillpoint.root"), "examples/kubernetes/files/alerts.yml");

  // In minutes, with one sample for each.
  private static final int START = 5;
  private static final int JUMP = 20;
  private static final int RECOVERY = 45;
  private static final int END = 55;

  private final Map<String, String> series = new TreeMap<>();

  /** Begins without any series. */
  AlertReplay() {}

  /** Takes the values of all series before an outage, and over a minute into it. */
  AlertReplay(Map<String, Double> healthy, Map<String, Double> failed) throws IOException {
    String rules = Files.readString(RULES);
    Stream.concat(healthy.keySet().stream(), failed.keySet().stream())
        .filter(name -> rules.contains(name.substring(0, name.indexOf('{'))))
        .forEach(name -> series.put(name, extend(name, healthy.get(name), failed.get(name))));
  }

  private static String extend(String name, Double healthy, Double failed) {
    double base = healthy == null ? 0 : healthy;
    double growth = failed == null ? 0 : failed - base;
    StringJoiner values = new StringJoiner(" ");
    for (int minute = 0; minute <= END; minute++) {
      boolean inOutage = minute > START && minute <= RECOVERY;
      int elapsed = Math.max(0, Math.min(minute, RECOVERY) - START);
      Double value = inOutage ? failed : healthy;
      if (failed != null && name.matches("\\w+_(total|bucket)\\{.*")) {
        value = base + growth * elapsed;
      } else if (inOutage && growth > 45 && name.matches("\\w+_(age|lag)_seconds\\{.*")) {
        value = base + 60 * elapsed + (minute > JUMP ? Duration.ofDays(2).toSeconds() : 0);
      }
      values.add(value == null ? "stale" : value.toString());
    }
    return values.toString();
  }

  /** Adds a series, in promtool's notation. */
  void add(String name, String values) {
    series.put(name, values);
  }

  /** Sets the values of the series that match a pattern, in promtool's notation. */
  AlertReplay with(String pattern, String values) {
    List<String> names =
        series.keySet().stream().filter(Pattern.compile(pattern).asPredicate()).toList();
    assertFalse(names.isEmpty(), "no server exports " + pattern);
    names.forEach(name -> series.put(name, values));
    return this;
  }

  /**
   * Asserts that each of these critical alerts fires once, and that no other is ever pending or
   * firing. The input remains in {@code target/alerts}.
   */
  void assertPages(String scenario, String... alerts) throws Exception {
    assertFires(
        scenario,
        Stream.of(alerts)
            .map("{alertname='Stillpoint%s',severity='critical'}"::formatted)
            .toArray(String[]::new));
  }

  /** Like {@link #assertPages}, but takes the labels of each alert. */
  void assertFires(String scenario, String... alerts) throws Exception {
    List<Map<String, Object>> expected =
        Stream.of(alerts)
            .map(labels -> Map.<String, Object>of("labels", labels, "value", 1))
            .toList();
    List<Map<String, Object>> checks = new ArrayList<>();
    for (String state : List.of("pending", "firing")) {
      String query =
          "count by (alertname, severity, check, source) (count_over_time(ALERTS{alertstate='%s'}[1h]))";
      checks.add(
          Map.of("expr", query.formatted(state), "eval_time", END + "m", "exp_samples", expected));
    }
    var input =
        series.entrySet().stream()
            .map(each -> Map.of("series", each.getKey(), "values", each.getValue()))
            .toList();
    var test = Map.of("interval", "1m", "input_series", input, "promql_expr_test", checks);
    Path file = Files.createDirectories(Path.of("target/alerts")).resolve(scenario + ".json");
    new ObjectMapper()
        .writerWithDefaultPrettyPrinter()
        .writeValue(
            file.toFile(), Map.of("rule_files", List.of(RULES.toString()), "tests", List.of(test)));
    Programs.run(
        new ProcessBuilder(
            Programs.require("promtool", "prometheus").toString(),
            "test",
            "rules",
            file.toString()));
  }
}
