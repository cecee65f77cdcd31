package io.stillpoint.tck.history.check;

import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the values that clients observed at each key. The search skips puts with an unknown
 * outcome that no client can have observed, which keeps it small after many server crashes.
 */
final class Observations {
  private record Observation(View view, Image image) {}

  private static final class KeyObservations {
    final List<Observation> observed = new ArrayList<>();

    /** The equality conditions of writes that may have taken effect. */
    final List<Condition.Equal> equalities = new ArrayList<>();

    /** The attributes that any update changes. Their values do not tell which put came before. */
    final Set<String> updated = new HashSet<>();

    /**
     * Whether an outcome depends on an item that the client did not receive: a condition failed
     * without reporting the item, or a write required only that it exists. Any put may explain it.
     */
    boolean hasIndirectObservation;
  }

  private final Map<Key, KeyObservations> keys = new HashMap<>();

  Observations(List<AtomicAction> actions) {
    if (actions.stream().noneMatch(AtomicAction::optional)) {
      return;
    }
    for (AtomicAction action : actions) {
      for (KeyAccess part : action.parts()) {
        addAccess(keys.computeIfAbsent(part.key(), k -> new KeyObservations()), part);
      }
    }
  }

  private static void addAccess(KeyObservations key, KeyAccess part) {
    if (part.observed() != null) {
      key.observed.add(
          new Observation(
              part instanceof KeyAccess.ItemRead s ? s.view() : View.TABLE, part.observed()));
    }
    if (part instanceof KeyAccess.FailedCondition failure) {
      key.hasIndirectObservation |= failure.seen() == null;
    } else if (part instanceof KeyAccess.AppliedWrite written) {
      if (written.write().mutation() instanceof Mutation.Update update) {
        key.updated.addAll(update.set().keySet());
        key.updated.addAll(update.add().keySet());
        key.updated.addAll(update.remove());
      }
      if (written.write().condition() instanceof Condition.Equal equal) {
        key.equalities.add(equal);
      }
      key.hasIndirectObservation |= written.write().condition() instanceof Condition.Exists;
    }
  }

  /** Returns whether an optional action can be omitted without changing the verdict. */
  boolean isIrrelevant(AtomicAction action) {
    return action.parts().stream().allMatch(this::isUnobserved);
  }

  /**
   * Returns whether the access is a put that explains neither a condition that held nor an image
   * that a client received. Returns false when in doubt, which only makes the search longer.
   */
  private boolean isUnobserved(KeyAccess part) {
    KeyObservations key = Lookups.require(keys, part.key());
    if (key.hasIndirectObservation
        || !(part instanceof KeyAccess.AppliedWrite written)
        || !(written.write().mutation() instanceof Mutation.Put put)) {
      return false;
    }
    for (Condition.Equal equal : key.equalities) {
      if (key.updated.contains(equal.attribute()) || equal.holds(put.image())) {
        return false;
      }
    }
    for (Observation observed : key.observed) {
      if (mayDeriveFrom(put.image(), observed, key.updated)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the put, followed by any updates, may have produced the observed image. */
  private static boolean mayDeriveFrom(Image put, Observation observed, Set<String> updated) {
    for (String required : observed.view.required()) {
      // An update may have moved the item into or out of the index.
      if (updated.contains(required)) {
        return true;
      }
    }
    Image projected = put.project(observed.view);
    if (projected.exists() != observed.image.exists()) {
      return false;
    }
    return without(projected, updated).equals(without(observed.image, updated));
  }

  private static Map<String, String> without(Image image, Set<String> names) {
    Map<String, String> rest = new HashMap<>(image.attributes());
    rest.keySet().removeAll(names);
    return rest;
  }
}
