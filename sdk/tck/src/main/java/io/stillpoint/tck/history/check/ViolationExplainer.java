package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Source;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns a linearizability violation into a readable finding with supporting operations. */
final class ViolationExplainer {
  private static final int MAX_LISTED_STATES = 6;

  private final List<Entry> history;
  private final ViolationMinimizer minimizer;

  ViolationExplainer(List<Entry> history, ViolationMinimizer minimizer) {
    this.history = history;
    this.minimizer = minimizer;
  }

  Finding explain(KeySet keySet, LinearizabilitySearch.Violation violation) {
    AtomicAction failing = violation.action();
    KeyAccess part = findContradictedAccess(keySet, violation);
    List<AtomicAction> core =
        part == null
            ? minimizer.minimize(keySet, failing)
            : minimizer.minimize(keySet, failing, part.key());
    Set<Entry> evidence = new LinkedHashSet<>();
    core.forEach(a -> evidence.add(a.entry()));
    if (part == null) {
      return new Finding(
          Finding.Kind.PARTIAL_TRANSACTION,
          failing.parts().stream().map(KeyAccess::key).toList(),
          failing.entry().name()
              + ": each key's part of "
              + describeKind(failing)
              + " is possible, but not at one instant. Together the keys could hold "
              + formatAlternatives(
                  violation.states().stream().map(s -> formatState(keySet, s)).toList()),
          List.copyOf(evidence));
    }
    int position = keySet.keys().indexOf(part.key());
    List<String> possible =
        violation.states().stream().map(s -> s.get(position).toString()).distinct().toList();
    String reason = describeCause(failing, part, evidence);
    return new Finding(
        Finding.Kind.NOT_LINEARIZABLE,
        keySet.keys().size() == 1 ? keySet.keys() : List.of(part.key()),
        describeObservation(failing, part)
            + reason
            + ". While it ran the key could hold "
            + formatAlternatives(possible),
        List.copyOf(evidence));
  }

  /** Returns the first key access that no possible state allows, or null if each is valid alone. */
  private static @Nullable KeyAccess findContradictedAccess(
      KeySet keySet, LinearizabilitySearch.Violation violation) {
    for (KeyAccess part : violation.action().parts()) {
      int position = keySet.keys().indexOf(part.key());
      if (violation.states().stream().noneMatch(s -> part.apply(s.get(position)) != null)) {
        return part;
      }
    }
    return null;
  }

  private static String describeObservation(AtomicAction failing, KeyAccess part) {
    String name = failing.entry().name();
    if (part instanceof KeyAccess.ItemRead seen) {
      boolean isFinalDump =
          failing.entry().operation() instanceof Read read && read.source() == Source.FINAL;
      return (isFinalDump ? "the final dump has " : name + " read ") + seen.image();
    }
    if (part instanceof KeyAccess.FailedCondition failure) {
      return name
          + " failed its condition ("
          + failure.write()
          + ")"
          + (failure.seen() == null ? "" : " on item " + failure.seen());
    }
    KeyAccess.AppliedWrite written = (KeyAccess.AppliedWrite) part;
    if (written.returned() == null) {
      return name + " succeeded (" + written.write() + ")";
    }
    return name
        + " ("
        + written.write()
        + ") returned "
        + (written.write().returns() == Returns.ALL_NEW ? "the new item " : "the old item ")
        + written.returned();
  }

  /**
   * Returns a clause that says why the observed item is impossible: it was never written, its put
   * was rejected or came later, or it was stale. Returns "" if no such cause is evident. Adds the
   * operations involved to the evidence.
   */
  private String describeCause(AtomicAction failing, KeyAccess part, Set<Entry> evidence) {
    Image observed = part.observed();
    if (observed == null) {
      return "";
    }
    View view = part instanceof KeyAccess.ItemRead seen ? seen.view() : View.TABLE;
    List<Entry> writers = new ArrayList<>();
    boolean updated = false;
    for (Entry entry : history) {
      for (Write write : writesAt(entry.operation(), part.key())) {
        updated |= write.mutation() instanceof Mutation.Update;
        if (!entry.equals(failing.entry())
            && observed.exists()
            && write.mutation() instanceof Mutation.Put put
            && put.image().project(view).equals(observed)) {
          writers.add(entry);
        }
      }
    }
    if (observed.exists() && writers.isEmpty()) {
      // No put wrote this item, but an update may have produced it.
      return updated ? "" : ", which no client ever wrote";
    }
    evidence.addAll(writers);
    if (writers.size() == 1) {
      Entry writer = writers.get(0);
      if (writer.outcome() instanceof Outcome.NotApplied
          || writer.outcome() instanceof Outcome.ConditionFailed) {
        return ", which " + writer.name() + " tried to write in a request reported as not applied";
      }
      if (writer.invoked() > failing.entry().returned()) {
        return ", which " + writer.name() + " wrote only later";
      }
      if (writer.outcome() instanceof Outcome.Unknown) {
        // The put may have taken effect at any later time, so no other write proves it stale.
        return "";
      }
    }
    Entry newer = findInterveningWrite(failing.entry(), part.key(), writers);
    if (newer == null) {
      return "";
    }
    evidence.add(newer);
    return String.format(
        Locale.ROOT,
        ", but %s (%s) was acknowledged %.3f ms before that began",
        newer.name(),
        newer.operation(),
        (failing.entry().invoked() - newer.returned()) / 1e6);
  }

  /**
   * Returns the latest acknowledged write between the writers of the observed value and the failing
   * operation, or null. Such a write shows that the value was stale.
   */
  private @Nullable Entry findInterveningWrite(Entry failing, Key key, List<Entry> writers) {
    long after = writers.stream().mapToLong(Entry::returned).max().orElse(Long.MIN_VALUE);
    Entry newest = null;
    for (Entry entry : history) {
      boolean between = entry.invoked() > after && entry.returned() < failing.invoked();
      if (between
          && entry.outcome() instanceof Outcome.Ok
          && !writesAt(entry.operation(), key).isEmpty()
          && (newest == null || entry.returned() > newest.returned())) {
        newest = entry;
      }
    }
    return newest;
  }

  private static List<Write> writesAt(Operation operation, Key key) {
    List<Write> writes = List.of();
    if (operation instanceof Write write) {
      writes = List.of(write);
    } else if (operation instanceof Transaction transaction) {
      writes = transaction.writes();
    }
    return writes.stream()
        .filter(w -> w.key().equals(key) && !(w.mutation() instanceof Mutation.Check))
        .toList();
  }

  private static String describeKind(AtomicAction action) {
    return action.isReadOnly() ? "the read" : "the transaction";
  }

  private static String formatState(KeySet keySet, List<Image> state) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < state.size(); i++) {
      parts.add(keySet.keys().get(i) + " = " + state.get(i));
    }
    return parts.toString();
  }

  private static String formatAlternatives(List<String> possible) {
    return possible.stream().limit(MAX_LISTED_STATES).collect(Collectors.joining(", or "))
        + (possible.size() > MAX_LISTED_STATES
            ? ", or " + (possible.size() - MAX_LISTED_STATES) + " others"
            : "");
  }
}
