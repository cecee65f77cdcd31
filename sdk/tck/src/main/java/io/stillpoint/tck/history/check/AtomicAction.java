package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Source;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * An action that takes effect at one instant between its operation's invocation and return. A
 * transaction is one action; a batch read is one action per key.
 *
 * @param entry the recorded operation
 * @param parts the action's access to each key
 * @param optional true if the outcome is unknown, so that the action may also take effect after the
 *     return, or never
 */
record AtomicAction(Entry entry, List<KeyAccess> parts, boolean optional) {
  AtomicAction {
    parts = List.copyOf(parts);
  }

  boolean isReadOnly() {
    return parts.stream().allMatch(KeyAccess::isReadOnly);
  }

  /** Returns the same writes with an unknown outcome and no return values. */
  AtomicAction asOptional() {
    return new AtomicAction(
        entry,
        parts.stream()
            .map(p ->
                p instanceof KeyAccess.AppliedWrite w
                    ? new KeyAccess.AppliedWrite(w.write(), null)
                    : p)
            .toList(),
        true);
  }

  /** Splits this action into one independent action per key. */
  List<AtomicAction> split() {
    return parts.size() == 1
        ? List.of(this)
        : parts.stream().map(p -> new AtomicAction(entry, List.of(p), optional)).toList();
  }

  /**
   * Converts a history to actions, preserving order. Skips operations that were not applied and
   * eventually consistent reads.
   */
  static List<AtomicAction> of(List<Entry> entries) {
    List<AtomicAction> actions = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      add(entry, actions);
    }
    return actions;
  }

  private static void add(Entry entry, List<AtomicAction> actions) {
    Operation operation = entry.operation();
    Outcome outcome = entry.outcome();
    if (outcome instanceof Outcome.NotApplied) {
      return;
    }
    if (operation instanceof Read read) {
      if (outcome instanceof Outcome.Ok ok && read.consistent()) {
        addRead(entry, read, ok.images(), actions);
      }
      return;
    }
    List<Write> writes =
        operation instanceof Write write ? List.of(write) : ((Transaction) operation).writes();
    List<KeyAccess> parts = new ArrayList<>(writes.size());
    if (outcome instanceof Outcome.ConditionFailed failure) {
      for (int i = 0; i < writes.size(); i++) {
        Outcome.Part part = failure.parts().get(i);
        if (part.failed()) {
          parts.add(new KeyAccess.FailedCondition(writes.get(i), part.seen()));
        }
      }
    } else {
      List<Image> images = outcome instanceof Outcome.Ok ok ? ok.images() : List.of();
      for (int i = 0; i < writes.size(); i++) {
        parts.add(
            new KeyAccess.AppliedWrite(writes.get(i), i < images.size() ? images.get(i) : null));
      }
    }
    if (!parts.isEmpty()) {
      actions.add(new AtomicAction(entry, parts, outcome instanceof Outcome.Unknown));
    }
  }

  private static void addRead(
      Entry entry, Read read, List<Image> images, List<AtomicAction> actions) {
    if (images.size() != read.keys().size()) {
      throw new IllegalArgumentException(
          entry.name()
              + " reads "
              + read.keys().size()
              + " keys, but its image count is "
              + images.size());
    }
    List<KeyAccess> parts = new ArrayList<>();
    for (int i = 0; i < images.size(); i++) {
      if (images.get(i) != null) {
        parts.add(new KeyAccess.ItemRead(read.keys().get(i), read.view(), images.get(i)));
      }
    }
    if (parts.isEmpty()) {
      return;
    }
    AtomicAction action = new AtomicAction(entry, parts, false);
    if (read.source() == Source.TRANSACT_GET) {
      actions.add(action);
    } else {
      actions.addAll(action.split());
    }
  }
}
