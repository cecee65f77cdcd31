package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallCounts.Tally;
import io.stillpoint.engine.admin.CallStatistics.Availability;
import io.stillpoint.plugins.probation.CallHistory.Sample;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the calls to one instance say about a new version of its backend. Each operation is judged
 * by itself, so that busy ones cannot hide a rare one.
 *
 * <p>An error counts against the version unless the old version has as many. An unanswered call
 * looks like an outage, so it counts only if the database has answered other servers meanwhile.
 *
 * @param evidence a sentence with figures, without its subject, which is the instance
 */
record ProbationVerdict(Kind kind, String evidence) {
  /** Fewer failures are not a rate. */
  private static final int MIN_FAILURES = 10;

  /** A quarantine stops the calls after this many violations. */
  private static final int MIN_ERRORS_IN_QUARANTINE = 5;

  /** A healthy database leaves a few calls unanswered too. */
  private static final double MIN_UNANSWERED_SHARE = 0.01;

  /** An instance with this share does not work, whatever it did before the update. */
  private static final double OUTAGE_SHARE = 0.5;

  /** The samples until a peer's call is known here: its heartbeat, and then this server's. */
  private static final int REPORT_DELAY = 7;

  /** The samples that must agree, so that no single burst or late report decides. */
  private static final int MIN_SAMPLES = 3;

  /** The samples for which a failure leaves doubt. */
  private static final int DOUBT = 15;

  /**
   * The samples that an instance may be down for while other servers read, as when it reconnects.
   */
  private static final int MAX_DOWN = 30;

  /** From best to worst. */
  enum Kind {
    WORKING,
    UNCLEAR,
    FAILING
  }

  /** Judges the calls since an update against those {@code before} it. A pure function. */
  static ProbationVerdict of(CallCounts before, CallHistory history) {
    // Whatever failed before the backend noticed an outage belongs to that outage.
    CallHistory connected = history.afterLast(sample -> sample.availability() == Availability.DOWN);
    return anyOperation(history, operation -> wrongAnswers(operation, before, history))
        .or(() -> anyOperation(connected, operation -> errors(operation, before, connected)))
        .or(() -> anyOperation(connected, operation -> unanswered(operation, before, connected)))
        .or(() -> quarantine(before, connected))
        .or(() -> disconnected(before, history))
        .map(evidence -> new ProbationVerdict(Kind.FAILING, evidence))
        .or(() ->
            doubt(before, history).map(evidence -> new ProbationVerdict(Kind.UNCLEAR, evidence)))
        .orElseGet(() -> working(connected.own().total()));
  }

  /** Like {@link #of}, for a database in this process. No outage excuses its quarantine. */
  static ProbationVerdict ofEmbedded(CallCounts before, CallHistory history) {
    Rates rates =
        Rates.of(
            counts -> FailureRate.ofAll(counts.total()), history.own(), before, CallCounts.NONE);
    return rates
        .describeIf(
            history.includes(Availability.QUARANTINED) && rates.standsOut(),
            "violated the storage contract repeatedly")
        .map(evidence -> new ProbationVerdict(Kind.FAILING, evidence))
        .orElseGet(() -> of(before, history));
  }

  private static ProbationVerdict working(Tally all) {
    return new ProbationVerdict(Kind.WORKING, "failed " + FailureRate.ofAll(all) + ".");
  }

  private static Optional<String> anyOperation(
      CallHistory history, Function<String, Optional<String>> rule) {
    return history.own().byOperation().keySet().stream()
        .sorted()
        .map(rule)
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * One wrong answer is proof, however rare. Only an old version that gives them too excuses it.
   */
  private static Optional<String> wrongAnswers(
      String operation, CallCounts before, CallHistory history) {
    Rates rates =
        Rates.of(
            counts -> FailureRate.ofWrong(counts.of(operation)),
            history.own(),
            before,
            history.others());
    return rates.describeIf(rates.standsOut(), "gave wrong answers in " + operation);
  }

  private static Optional<String> errors(String operation, CallCounts before, CallHistory history) {
    CallHistory failing = history.fromFirst(sample -> sample.own().of(operation).errors() > 0);
    // The latest errors wait until the other servers could have reported the same, or the backend
    // could have noticed an outage.
    Rates rates =
        Rates.of(
            counts -> FailureRate.ofErrors(counts.of(operation)),
            failing.withoutLast(REPORT_DELAY).own(),
            before,
            othersSinceTheirFirstError(failing));
    return rates.describeIf(
        rates.own().failures() >= MIN_FAILURES && rates.standsOut(), "had errors in " + operation);
  }

  private static Optional<String> quarantine(CallCounts before, CallHistory history) {
    CallHistory failing = history.fromFirst(sample -> sample.own().total().errors() > 0);
    CallHistory settled = failing.withoutLast(REPORT_DELAY);
    Rates rates =
        Rates.of(
            counts -> FailureRate.ofErrors(counts.total()),
            settled.own(),
            before,
            othersSinceTheirFirstError(failing));
    return rates.describeIf(
        settled.includes(Availability.QUARANTINED)
            && rates.own().failures() >= MIN_ERRORS_IN_QUARANTINE
            && rates.standsOut(),
        "violated the storage contract repeatedly");
  }

  /** Leaves out the late reports of the time before a fault that all servers share. */
  private static CallCounts othersSinceTheirFirstError(CallHistory history) {
    CallHistory affected = history.fromFirst(sample -> sample.others().total().errors() > 0);
    return (affected.samples().isEmpty() ? history : affected).others();
  }

  private static Optional<String> unanswered(
      String operation, CallCounts before, CallHistory history) {
    Predicate<Sample> failsHere = sample -> sample.own().of(operation).unanswered() > 0;
    CallHistory failing =
        whileOthersAreAnswered(before, history)
            .withoutLast(REPORT_DELAY)
            .fromFirst(failsHere)
            .throughLast(failsHere);
    // The first reports describe the time before the failures.
    CallHistory meanwhile = failing.withoutFirst(REPORT_DELAY);
    Rates rates =
        Rates.of(
            counts -> FailureRate.ofUnanswered(counts.of(operation)),
            failing.own(),
            before,
            meanwhile.others());
    boolean persistent =
        failing.count(failsHere) >= MIN_SAMPLES
            && rates.own().failures() >= MIN_FAILURES
            && rates.own().share() >= MIN_UNANSWERED_SHARE;
    boolean othersWouldHaveNoticed =
        meanwhile.count(sample -> sample.others().of(operation).calls() > 0) >= MIN_SAMPLES
            && rates.others().calls() * rates.own().share() >= MIN_FAILURES;
    return rates.describeIf(
        persistent && othersWouldHaveNoticed && rates.standsOut(),
        "timed out or was unavailable in " + operation);
  }

  private static Optional<String> disconnected(CallCounts before, CallHistory history) {
    Predicate<Sample> down = sample -> sample.availability() == Availability.DOWN;
    // Even an idle server reads, to check its database's stamp.
    Predicate<Sample> downOnlyHere = down.and(sample -> sample.others().of("read").calls() > 0);
    CallHistory witnessed =
        whileOthersAreAnswered(before, history)
            .fromFirst(down)
            .withoutFirst(REPORT_DELAY)
            .fromFirst(downOnlyHere)
            .throughLast(downOnlyHere);
    boolean hasServed = before.total().calls() > 0 || history.includes(Availability.SERVING);
    return hasServed
            && witnessed.count(down) > MAX_DOWN
            && witnessed.count(downOnlyHere) >= MIN_FAILURES
        ? Optional.of(
            "did not serve for %d s, while other servers failed %s."
                .formatted(witnessed.count(down), FailureRate.ofAll(witnessed.others().total())))
        : Optional.empty();
  }

  /** Returns the samples since another server last reported what may be an outage. */
  private static CallHistory whileOthersAreAnswered(CallCounts before, CallHistory history) {
    FailureRate usual = FailureRate.ofUnanswered(before.total());
    return history.afterLast(
        sample -> FailureRate.ofUnanswered(sample.others().total()).isWellAbove(usual));
  }

  private static Optional<String> doubt(CallCounts before, CallHistory history) {
    if (history.last(1).includes(Availability.DOWN)) {
      return Optional.of("is not serving.");
    } else if (history.last(1).includes(Availability.QUARANTINED)) {
      return Optional.of("has violated the storage contract repeatedly; see instance:quarantine.");
    }
    CallHistory recent = history.last(DOUBT);
    return anyOperation(recent, operation -> recentFailures(operation, before, recent));
  }

  private static Optional<String> recentFailures(
      String operation, CallCounts before, CallHistory recent) {
    Rates errors =
        Rates.of(
            counts -> FailureRate.ofErrors(counts.of(operation)),
            recent.own(),
            before,
            recent.others());
    Rates unanswered =
        Rates.of(
            counts -> FailureRate.ofUnanswered(counts.of(operation)),
            recent.own(),
            before,
            recent.others());
    double tolerated =
        unanswered.own().isWellAbove(unanswered.before()) ? MIN_UNANSWERED_SHARE : OUTAGE_SHARE;
    return errors
        .describeIf(errors.standsOut(), "had errors in " + operation)
        .or(() ->
            unanswered.describeIf(
                unanswered.own().share() >= tolerated,
                "timed out or was unavailable in " + operation));
  }

  /** The new version's rate of one kind of failure, and the two that it is compared with. */
  private record Rates(FailureRate own, FailureRate before, FailureRate others) {
    static Rates of(
        Function<CallCounts, FailureRate> rate,
        CallCounts own,
        CallCounts before,
        CallCounts others) {
      return new Rates(rate.apply(own), rate.apply(before), rate.apply(others));
    }

    boolean standsOut() {
      // Reports cover other seconds than this server's samples, so they need the wider margin.
      return own.isWellAbove(before) && own.isManyTimes(others);
    }

    Optional<String> describeIf(boolean found, String finding) {
      return found
          ? Optional.of(
              "%s: %s, against %s before the update and %s on other servers."
                  .formatted(finding, own, before, others))
          : Optional.empty();
    }
  }
}
