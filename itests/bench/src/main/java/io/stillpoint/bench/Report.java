package io.stillpoint.bench;

import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints progress while benchmarks run and collects their results for a final summary. */
final class Report {
  private final PrintStream out;
  private final List<String> verdicts = new ArrayList<>();
  private boolean allMet = true;

  Report(PrintStream out) {
    this.out = out;
  }

  /** Compares contenders and prints each round. */
  Comparison compare(Contender... contenders) throws Exception {
    return Comparison.run(List.of(contenders), Comparison.ROUNDS, out);
  }

  /** Compares rates in only three rounds, and also prints each contender's median. */
  Comparison compareRates(List<Contender> contenders) throws Exception {
    Comparison rates = Comparison.run(contenders, 3, out);
    for (int i = 0; i < contenders.size(); i++) {
      line("%-20s median %,.0f/s", contenders.get(i).name(), rates.values(i).median());
    }
    return rates;
  }

  void heading(String format, Object... arguments) {
    out.printf(Locale.ROOT, "%n" + format + "%n", arguments);
  }

  void line(String format, Object... arguments) {
    out.printf(Locale.ROOT, "  " + format + "%n", arguments);
  }

  /** Evaluates a goal against the ratio of a contender to its baseline. */
  void evaluate(Goal goal, Contender contender, Contender baseline) throws Exception {
    evaluate(goal, compare(contender, baseline).ratios(0, 1));
  }

  void evaluate(Goal goal, double measured) {
    evaluate(goal, new Samples(List.of(measured)));
  }

  void evaluate(Goal goal, Samples measured) {
    String verdict = goal.verdict(measured);
    out.println("  " + verdict);
    verdicts.add(verdict);
    allMet &= goal.isMetBy(measured);
  }

  /** Evaluates the growth of a heap. Samples are positive, so a heap that shrank counts as 0.01. */
  void evaluateGrowth(Goal goal, double megabytes) {
    evaluate(goal, Math.max(0.01, megabytes));
  }

  /** Records a goal that the caller has evaluated. */
  void record(String goal, boolean met) {
    verdicts.add(goal + (met ? " ok" : " MISSED"));
    allMet &= met;
  }

  /** Prints the summary and returns whether all goals were met. */
  boolean finish() {
    heading("Verdicts:");
    verdicts.forEach(out::println);
    return allMet;
  }
}
