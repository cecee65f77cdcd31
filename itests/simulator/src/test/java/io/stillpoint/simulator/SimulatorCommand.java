package io.stillpoint.simulator;

import io.stillpoint.simulator.kernel.Trace;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.step.Coverage;
import io.stillpoint.simulator.step.Plan;
import io.stillpoint.simulator.step.Simulation;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The simulator's command line. {@link Simulator} loads it. */
@Command(
    name = "itests/simulator/run",
    description = "Runs simulated deployments. See docs/internals/simulator.md.")
public final class SimulatorCommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  @Parameters(paramLabel = "SEEDS", description = "A seed, or a range such as 1-100.")
  String seeds;

  @Option(
      names = "--steps",
      paramLabel = "STEPS",
      description = "Runs these steps, such as SWAP:1,CRASH:2,WAIT:3, instead of generated ones.")
  String steps;

  @Option(
      names = "--trace",
      paramLabel = "LEVEL",
      description = "Prints what happens: steps, logs or debug.")
  Trace.Level level;

  @Option(names = "--no-shrink", description = "Prints only the seed and the failure.")
  boolean noShrink;

  @Option(names = "--keep-going", description = "Continues after a failure.")
  boolean keepGoing;

  @Option(names = "--report", description = "Prints how often each command overlapped each fault.")
  boolean report;

  @Option(names = "--help", usageHelp = true, description = "Prints this help.")
  boolean help;

  @Override
  public Integer call() {
    Coverage coverage = new Coverage();
    int runs = 0;
    int failures = 0;
    for (var remaining = seedRange().iterator();
        remaining.hasNext() && (failures == 0 || keepGoing);
        runs++) {
      if (!passes(planFor(remaining.nextLong()), coverage)) {
        failures++;
      }
    }
    if (report) {
      out().println(coverage.table());
    }
    out().printf("%d of %d seeds failed. %s.%n", failures, runs, coverage.summary());
    return failures == 0 ? 0 : 1;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private LongStream seedRange() {
    Matcher range = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?").matcher(seeds);
    if (range.matches()) {
      long first = Long.parseLong(range.group(1));
      long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
      if (first <= last) {
        return LongStream.rangeClosed(first, last);
      }
    }
    throw new ParameterException(
        spec.commandLine(), "'" + seeds + "' is neither a seed nor a range such as 1-100");
  }

  private Plan planFor(long seed) {
    try {
      return steps == null
          ? Plan.generate(seed)
          : new Plan(
              seed,
              Stream.of(steps.split(","))
                  .filter(step -> !step.isEmpty())
                  .map(Plan.Step::parse)
                  .toList());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  private boolean passes(Plan plan, Coverage coverage) {
    Trace trace = new Trace(Objects.requireNonNullElse(level, Trace.Level.STEPS));
    Optional<Throwable> failure = Simulation.run(plan, trace, coverage);
    if (level != null) {
      out().println(trace);
    }
    failure.ifPresent(cause -> {
      print(plan, cause);
      if (!noShrink) {
        printShrunken(plan, cause);
      }
    });
    return failure.isEmpty();
  }

  private void print(Plan plan, Throwable failure) {
    out().println("Seed " + plan.seed() + " failed: " + failure.getMessage());
    if (!(failure instanceof Violation)) {
      failure.printStackTrace(out());
      out().flush();
    }
  }

  private void printShrunken(Plan plan, Throwable failure) {
    Plan shrunken =
        Shrinker.shrink(
            plan,
            candidate ->
                Simulation.run(candidate, new Trace(Trace.Level.STEPS), new Coverage())
                    .filter(other -> kindOf(other).equals(kindOf(failure)))
                    .isPresent());
    Trace trace = new Trace(Trace.Level.STEPS);
    Optional<Throwable> again = Simulation.run(shrunken, trace, new Coverage());
    out()
        .printf(
            "Shrunk from %d to %d steps:%n%s%n",
            plan.steps().size(), shrunken.steps().size(), trace);
    again.ifPresent(cause -> print(shrunken, cause));
    out().println("Repeat it with: " + spec.name() + " " + shrunken);
  }

  /** Returns the broken rule, or else the place that has thrown. */
  private static Object kindOf(Throwable failure) {
    return failure instanceof Violation violation
        ? violation.rule()
        : Stream.of(failure.getStackTrace()).findFirst();
  }
}
