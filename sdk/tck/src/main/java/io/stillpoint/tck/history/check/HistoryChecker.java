package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks a history for linearizability, assuming that the tables start empty.
 *
 * <p>A history is accepted if each key's operations have an order that produces every response,
 * with each operation taking effect between its invocation and its return. An operation with an
 * unknown outcome may take effect later, or never. Keys connected by transactions share one order,
 * unless the report lists them as weakly checked. Eventually consistent reads need only return
 * values that were written.
 *
 * <p>Immutable and thread-safe; {@link #check} runs on the calling thread.
 */
public final class HistoryChecker {
  private final long stepLimit;
  private final int maxJointKeys;
  private final Duration explanationBudget;

  /**
   * Creates a checker limited to 20,000,000 steps, 16 keys per key set and 3 s for explanations.
   */
  public HistoryChecker() {
    this(20_000_000, 16, Duration.ofSeconds(3));
  }

  /**
   * Creates a checker with custom limits.
   *
   * @param stepLimit the maximum number of configuration comparisons per key set; 20,000,000 take a
   *     few seconds
   * @param maxJointKeys the maximum number of keys that are searched together
   * @param explanationBudget the total time for minimizing violations; later findings have less
   *     evidence
   */
  public HistoryChecker(long stepLimit, int maxJointKeys, Duration explanationBudget) {
    this.explanationBudget = explanationBudget;
    this.stepLimit = stepLimit;
    this.maxJointKeys = maxJointKeys;
  }

  /**
   * Checks a history.
   *
   * @param entries the operations in any order; include the {@link Dump#entries final dump} to
   *     check the final state
   */
  public Report check(Collection<Entry> entries) {
    List<Entry> all = new ArrayList<>(entries);
    all.sort(java.util.Comparator.comparingLong(Entry::invoked));
    List<Finding> findings = new ArrayList<>(EventualReadChecker.check(all));
    List<List<Key>> weaklyChecked = new ArrayList<>();
    ViolationExplainer explainer =
        new ViolationExplainer(all, new ViolationMinimizer(explanationBudget));
    Set<Key> keys = new HashSet<>();
    for (KeySet keySet : KeySet.partition(AtomicAction.of(all))) {
      keys.addAll(keySet.keys());
      if (!checkJointly(keySet, explainer, findings)) {
        weaklyChecked.add(keySet.keys());
        findings.addAll(PartialTransactionChecker.check(keySet));
        keySet.splitByKey().forEach(key -> addFinding(key, search(key), explainer, findings));
      }
    }
    return new Report(findings, all.size(), keys.size(), weaklyChecked);
  }

  /** Checks a history together with the final contents of its tables and indexes. */
  public Report check(Collection<Entry> entries, Collection<Dump> dumps) {
    List<Entry> all = new ArrayList<>(entries);
    List<Finding> findings = new ArrayList<>();
    for (Dump dump : dumps) {
      all.addAll(dump.entries(entries));
      findings.addAll(IndexChecker.check(dump));
    }
    Report report = check(all);
    findings.addAll(0, report.findings());
    return new Report(findings, report.operations(), report.keys(), report.weaklyChecked());
  }

  /**
   * Searches a key set as a whole. Returns false if a key set of several keys exceeds the limits.
   */
  private boolean checkJointly(
      KeySet keySet, ViolationExplainer explainer, List<Finding> findings) {
    boolean single = keySet.keys().size() == 1;
    if (keySet.keys().size() > maxJointKeys) {
      return false;
    }
    LinearizabilitySearch.Result result = search(keySet);
    if (result instanceof LinearizabilitySearch.Undecided && !single) {
      return false;
    }
    addFinding(keySet, result, explainer, findings);
    return true;
  }

  private LinearizabilitySearch.Result search(KeySet keySet) {
    return new LinearizabilitySearch(keySet, stepLimit).run();
  }

  private static void addFinding(
      KeySet keySet,
      LinearizabilitySearch.Result result,
      ViolationExplainer explainer,
      List<Finding> findings) {
    if (result instanceof LinearizabilitySearch.Violation violation) {
      findings.add(explainer.explain(keySet, violation));
    } else if (result instanceof LinearizabilitySearch.Undecided undecided) {
      findings.add(
          new Finding(
              Finding.Kind.UNDECIDED,
              keySet.keys(),
              "search abandoned: "
                  + undecided.reason()
                  + " over "
                  + keySet.actions().size()
                  + " operations; neither accepted nor refuted. Spread the load over more keys, or"
                  + " give the checker a higher step limit",
              List.of()));
    }
  }
}
