package io.stillpoint.console.health;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Servers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds the findings of the other servers to this server's own, with one row for each cause. */
public final class DeploymentHealth {
  /** The checks whose failure makes others fail too. */
  private static final List<String> ROOT_CAUSES = List.of("engine", "metadata store");

  private DeploymentHealth() {}

  /**
   * Returns the problems, the worst first, and then the checks that no server has a problem with.
   */
  public static List<CheckResult> combine(List<CheckResult> own, List<Servers.Summary> others) {
    Map<CheckResult, List<String>> elsewhere = new LinkedHashMap<>();
    for (Servers.Summary server : others) {
      findingsOf(server)
          .forEach(finding ->
              elsewhere
                  .computeIfAbsent(finding, key -> new ArrayList<>())
                  .add(ServersCheck.nameOf(server)));
    }
    List<CheckResult> combined = new ArrayList<>(own);
    elsewhere.forEach((finding, servers) -> {
      String where = (combined.remove(finding) ? "also " : "only ") + Formats.names(servers);
      combined.removeIf(result -> result.ok() && result.check().equals(finding.check()));
      combined.add(
          new CheckResult(
              finding.check(), false, finding.status(), finding.detail() + " (" + where + ")"));
    });
    combined.sort(
        Comparator.comparing(CheckResult::status).reversed().thenComparing(CheckResult::check));
    return combined;
  }

  /** Merges the problems that several checks report in the same words, as in an outage. */
  public static List<CheckResult> byCause(List<CheckResult> results) {
    List<CheckResult> merged = new ArrayList<>();
    for (CheckResult result : results) {
      List<CheckResult> same =
          results.stream()
              .filter(other ->
                  other.status() == result.status() && other.detail().equals(result.detail()))
              .toList();
      if (result.ok() || same.size() == 1) {
        merged.add(result);
      } else if (result.equals(
          same.stream()
              .filter(each -> ROOT_CAUSES.contains(each.check()))
              .findFirst()
              .orElse(same.get(0)))) {
        List<String> others =
            same.stream()
                .map(CheckResult::check)
                .filter(check -> !check.equals(result.check()))
                .toList();
        merged.add(
            new CheckResult(
                result.check(),
                false,
                result.status(),
                result.detail() + " Also affects: " + String.join(", ", others) + "."));
      }
    }
    return merged;
  }

  private static List<CheckResult> findingsOf(Servers.Summary server) {
    return server.activity().findings().stream()
        .map(each ->
            new CheckResult(
                each.check(),
                false,
                each.failed() ? CheckResult.Status.FAILED : CheckResult.Status.WARNING,
                each.detail()))
        .toList();
  }
}
