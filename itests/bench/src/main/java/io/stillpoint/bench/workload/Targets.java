package io.stillpoint.bench.workload;

import java.util.Collection;
import java.util.Formatter;
import java.util.Locale;
import java.util.function.BiConsumer;

/**
 * Evaluates every target for which the results hold both a measurement and its baseline.
 *
 * @param verdicts receives the description of each target and whether it was met
 */
public record Targets(Results results, BiConsumer<String, Boolean> verdicts) {
  private static final long MAX_RESIDENT_MEGABYTES = 300;
  private static final double MIN_DELAYED_RATE = 0.5;
  private static final double MAX_LATENCY_GROWTH = 1.1;

  public void evaluate() {
    for (Scenario scenario : results.scenarios()) {
      Collection<Figures> all = results.of(scenario).values();
      long failed = all.stream().mapToLong(Figures::failed).sum();
      verdict(
          failed == 0 && all.stream().allMatch(measured -> measured.rate() > 0),
          "%s: %d failed requests",
          scenario,
          failed);
      if (scenario.backend() != Backend.DYNOXIDE && scenario.build().isEmpty()) {
        long resident = all.stream().mapToLong(Figures::residentMegabytes).max().orElseThrow();
        verdict(
            resident < MAX_RESIDENT_MEGABYTES,
            "  up to %d MB resident (goal under %d)",
            resident,
            MAX_RESIDENT_MEGABYTES);
      }
      results.of(scenario).forEach((workload, measured) -> compare(scenario, workload, measured));
    }
  }

  private void compare(Scenario scenario, Workload workload, Figures measured) {
    Backend backend = scenario.backend();
    double target = workload.target(backend);
    Figures peer = results.of(scenario.on(Backend.DYNOXIDE)).get(workload);
    Figures plain = results.of(scenario.on(backend)).get(workload);
    boolean delayed = scenario.delayMillis() > 0;
    boolean otherBuild = !scenario.build().isEmpty();
    if (peer != null && target > 0 && scenario.equals(Scenario.standard(backend))) {
      double ratio = measured.rate() / peer.rate();
      verdict(ratio >= target, "  %s: %.2fx dynoxide (goal %.1f)", workload.title(), ratio, target);
      verdict(
          measured.p99Millis() <= peer.p99Millis(),
          "  %s: p99 %.1f ms (dynoxide %.1f)",
          workload.title(),
          measured.p99Millis(),
          peer.p99Millis());
    }
    if (plain != null
        && delayed
        && !otherBuild
        && target > 0
        && workload.writes()
        && scenario.connections() > 1) {
      double ratio = measured.rate() / plain.rate();
      verdict(
          ratio >= MIN_DELAYED_RATE,
          "  %s: %.2fx the rate without a delay (goal %.1f)",
          workload.title(),
          ratio,
          MIN_DELAYED_RATE);
    }
    if (plain != null && otherBuild && !delayed && scenario.connections() == 1) {
      double ratio = plain.p50Millis() / measured.p50Millis();
      verdict(
          ratio <= MAX_LATENCY_GROWTH,
          "  %s: the current build has %.2fx this p50 (goal at most %.1f)",
          workload.title(),
          ratio,
          MAX_LATENCY_GROWTH);
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void verdict(boolean met, String format, Object... arguments) {
    verdicts.accept(new Formatter(Locale.ROOT).format(format, arguments).toString(), met);
  }
}
