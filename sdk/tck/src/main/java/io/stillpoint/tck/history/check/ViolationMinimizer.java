package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reduces a violation to a few contradictory operations. It removes reads and makes writes optional
 * for as long as the history still fails. Neither change can invalidate a valid history, so the
 * remaining operations are a violation by themselves.
 */
final class ViolationMinimizer {
  private static final long STEPS_PER_ATTEMPT = 50_000;

  /** Nanoseconds available for all findings of one report. Does not affect the verdict. */
  private final long budget;

  private long spentNanos;

  /** Creates a minimizer that returns only the failing action once the budget is spent. */
  ViolationMinimizer(Duration budget) {
    this.budget = budget.toNanos();
  }

  private record Candidate(AtomicAction action, boolean kept) {}

  /**
   * Minimizes within one key if that key's history fails by itself, otherwise within the key set.
   */
  List<AtomicAction> minimize(KeySet keySet, AtomicAction failing, Key key) {
    if (keySet.keys().size() == 1) {
      return minimize(keySet, failing);
    }
    for (KeySet part : keySet.splitByKey()) {
      if (part.keys().contains(key)
          && new LinearizabilitySearch(part, STEPS_PER_ATTEMPT).run()
              instanceof LinearizabilitySearch.Violation violation) {
        return minimize(part, violation.action());
      }
    }
    return minimize(keySet, failing);
  }

  /** Returns a smaller history that fails at the same action, with that action last. */
  List<AtomicAction> minimize(KeySet keySet, AtomicAction failing) {
    long end = failing.entry().returned();
    List<Candidate> candidates = new ArrayList<>();
    for (AtomicAction action : keySet.actions()) {
      if (!action.equals(failing) && action.entry().invoked() <= end) {
        // An action that returned later imposes no constraint, so it starts out optional.
        boolean constrains = !action.optional() && action.entry().returned() <= end;
        candidates.add(new Candidate(action, constrains));
      }
    }
    if (spentNanos >= budget || !fails(candidates, failing)) {
      return List.of(failing);
    }
    for (int size = candidates.size(); size > 0; size /= 2) {
      for (int from = 0; from < candidates.size() && spentNanos < budget; from += size) {
        List<Candidate> reduced = new ArrayList<>(candidates);
        boolean changed = false;
        for (int i = from; i < Math.min(from + size, reduced.size()); i++) {
          changed |= reduced.get(i).kept();
          reduced.set(i, new Candidate(reduced.get(i).action(), false));
        }
        if (changed && fails(reduced, failing)) {
          candidates = reduced;
        }
      }
    }
    List<AtomicAction> kept = new ArrayList<>();
    candidates.stream().filter(Candidate::kept).forEach(c -> kept.add(c.action()));
    kept.add(failing);
    return kept;
  }

  private boolean fails(List<Candidate> candidates, AtomicAction failing) {
    List<AtomicAction> actions = new ArrayList<>();
    for (Candidate candidate : candidates) {
      if (candidate.kept()) {
        actions.add(candidate.action());
      } else if (!candidate.action().isReadOnly()) {
        actions.add(candidate.action().asOptional());
      }
    }
    actions.add(failing);
    long start = System.nanoTime();
    LinearizabilitySearch.Result result =
        new LinearizabilitySearch(KeySet.containing(actions), STEPS_PER_ATTEMPT).run();
    spentNanos += System.nanoTime() - start;
    return result instanceof LinearizabilitySearch.Violation violation
        && violation.action().equals(failing);
  }
}
