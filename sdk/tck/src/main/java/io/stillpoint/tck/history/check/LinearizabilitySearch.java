package io.stillpoint.tck.history.check;

import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.check.Frontier.Config;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the actions of a key set are linearizable (Herlihy and Wing, 1990).
 *
 * <p>The algorithm is Lowe's just-in-time linearization ("Testing for linearizability", 2017). It
 * visits invocations and returns in time order and tracks every possible configuration. An action
 * must have taken effect when it returns, so at each return the search applies in-flight actions in
 * every relevant order until it has.
 *
 * <p>An action is in flight between its invocation and its return, and occupies a numbered slot
 * meanwhile. An optional action has an unknown outcome. It needs no slot, because it stays
 * available until the end of the history.
 *
 * <p>Four rules prune the search without losing a valid order. Actions on unrelated keys are
 * postponed. A read takes effect as soon as it matches. An optional action is used only when needed
 * (see {@link Frontier}). Identical optional actions are used oldest first.
 */
final class LinearizabilitySearch {
  /** Maximum number of actions in flight; each needs one bit of {@link Config#done()}. */
  private static final int SLOTS = 64;

  private static final int NOT_FOUND = -1;

  sealed interface Result {}

  /** A valid order exists. */
  record Linearizable(long steps) implements Result {}

  /**
   * No valid order exists.
   *
   * @param action the first action whose response no order can produce
   * @param states the possible states of the key set's keys while that action was in flight
   */
  record Violation(AtomicAction action, List<List<Image>> states) implements Result {}

  /** The search reached a limit. */
  record Undecided(String reason, long steps) implements Result {}

  private record Event(long time, boolean isReturn, Transition transition) {}

  /** An action with the positions of its keys in the state list. Compared by identity. */
  private static final class Transition {
    private final AtomicAction action;
    private final int[] positions;
    private final boolean readOnly;

    /** Bit set of the keys. Beyond 64 keys, bits are shared, which only reduces pruning. */
    private final long keys;

    Transition(AtomicAction action, int[] positions) {
      this.action = action;
      this.positions = positions;
      this.readOnly = action.isReadOnly();
      this.keys = Arrays.stream(positions).mapToLong(p -> 1L << p).reduce(0, (a, b) -> a | b);
    }

    /** Returns the resulting state, or null if the action is impossible in the given state. */
    @Nullable List<Image> apply(List<Image> state) {
      Image[] after = null;
      for (int i = 0; i < positions.length; i++) {
        Image before = state.get(positions[i]);
        Image next = action.parts().get(i).apply(before);
        if (next == null) {
          return null;
        }
        if (!next.equals(before)) {
          after = after == null ? state.toArray(new Image[0]) : after;
          after[positions[i]] = next;
        }
      }
      return after == null ? state : Arrays.asList(after);
    }
  }

  private final KeySet keySet;
  private final long limit;
  private final Transition[] inFlight = new Transition[SLOTS];

  /** Bit set of the slots that hold writes; {@code reads} is the same for reads. */
  private long writes;

  private long reads;
  private final List<Transition> optional = new ArrayList<>();

  /** For each optional action, the index of the last identical one before it, or NOT_FOUND. */
  private final List<Integer> previousDuplicate = new ArrayList<>();

  private final Map<List<KeyAccess>, Integer> latestByEffect = new HashMap<>();
  private long steps;

  LinearizabilitySearch(KeySet keySet, long limit) {
    this.keySet = keySet;
    this.limit = limit;
  }

  Result run() {
    List<Image> initialState = Collections.nCopies(keySet.keys().size(), Image.ABSENT);
    List<Config> configs = List.of(new Config(initialState, 0, BigInteger.ZERO));
    for (Event event : events()) {
      if (!event.isReturn) {
        if (event.transition.action.optional()) {
          addOptional(event.transition);
          continue;
        }
        int slot = slotOf(null);
        if (slot == NOT_FOUND) {
          return new Undecided("more than " + SLOTS + " concurrent operations", steps);
        }
        inFlight[slot] = event.transition;
        if (!event.transition.readOnly) {
          writes |= 1L << slot;
        } else {
          reads |= 1L << slot;
          configs =
              configs.stream().map(c -> applyMatchingReads(c.state(), c.done(), c.used())).toList();
        }
        continue;
      }
      int slot = slotOf(event.transition);
      Frontier visited = new Frontier();
      Frontier next = extend(configs, slot, visited);
      inFlight[slot] = null;
      writes &= ~(1L << slot);
      reads &= ~(1L << slot);
      if (next == null) {
        return new Undecided("more than " + limit + " steps", steps);
      }
      if (next.isEmpty()) {
        return new Violation(event.transition.action, visited.states());
      }
      configs = next.configs();
    }
    return new Linearizable(steps);
  }

  /**
   * Returns the configurations in which the slot's action has taken effect, or null if the step
   * limit is reached. Their bit for the slot is cleared, so that the slot can be used again.
   *
   * @param visited receives the configurations reached before the action took effect
   */
  private @Nullable Frontier extend(List<Config> configs, int slot, Frontier visited) {
    Frontier next = new Frontier();
    long bit = 1L << slot;
    Transition transition = inFlight[slot];
    long related = relatedKeys(transition);
    Deque<Config> open = new ArrayDeque<>();
    Consumer<Config> explore = config -> visit(config, bit, next, visited, open);
    configs.forEach(explore);
    while (!open.isEmpty()) {
      Config current = open.pop();
      if (steps + visited.comparisons() + next.comparisons() > limit) {
        return null;
      }
      // The returning action takes effect now, or another write goes first.
      List<Image> after = transition.apply(current.state());
      if (after != null) {
        Config reached = applyMatchingReads(after, current.done(), current.used());
        next.add(new Config(reached.state(), reached.done() & ~bit, reached.used()));
      }
      tryInFlightWrites(current, writes & ~bit & ~current.done(), related, explore);
      tryOptionalActions(current, related, explore);
    }
    steps += visited.comparisons() + next.comparisons();
    return next;
  }

  /** Explores the result of each write in the given slots that touches a related key. */
  private void tryInFlightWrites(
      Config current, long slots, long related, Consumer<Config> explore) {
    // Each step clears the lowest bit that is set.
    for (long remaining = slots; remaining != 0; remaining &= remaining - 1) {
      int i = Long.numberOfTrailingZeros(remaining);
      if ((inFlight[i].keys & related) == 0) {
        continue;
      }
      List<Image> after = inFlight[i].apply(current.state());
      if (after != null) {
        explore.accept(applyMatchingReads(after, current.done() | (1L << i), current.used()));
      }
    }
  }

  /** Explores the result of each available optional action that touches a related key. */
  private void tryOptionalActions(Config current, long related, Consumer<Config> explore) {
    for (int i = 0; i < optional.size(); i++) {
      if ((optional.get(i).keys & related) == 0 || !isAvailable(i, current.used())) {
        continue;
      }
      List<Image> after = optional.get(i).apply(current.state());
      // An optional action that changes nothing is never needed.
      if (after != null && !after.equals(current.state())) {
        explore.accept(applyMatchingReads(after, current.done(), current.used().setBit(i)));
      }
    }
  }

  /** Returns whether an optional action is the oldest unused one of those identical to it. */
  private boolean isAvailable(int index, BigInteger used) {
    int duplicate = previousDuplicate.get(index);
    return !used.testBit(index) && (duplicate == NOT_FOUND || used.testBit(duplicate));
  }

  /**
   * Returns the transition's keys and all keys connected to them by in-flight or optional actions.
   * Actions on other keys commute with these and can be postponed.
   */
  private long relatedKeys(Transition transition) {
    long related = transition.keys;
    for (long before = 0; before != related; ) {
      before = related;
      for (long remaining = reads | writes; remaining != 0; remaining &= remaining - 1) {
        related = join(related, inFlight[Long.numberOfTrailingZeros(remaining)]);
      }
      for (Transition other : optional) {
        related = join(related, other);
      }
    }
    return related;
  }

  private static long join(long related, Transition transition) {
    return (related & transition.keys) == 0 ? related : related | transition.keys;
  }

  /**
   * Adds a configuration to {@code next} if the returning action, whose slot is {@code bit}, has
   * taken effect in it. Otherwise queues it in {@code open}, unless a visited one dominates it.
   */
  private static void visit(
      Config config, long bit, Frontier next, Frontier visited, Deque<Config> open) {
    if ((config.done() & bit) != 0) {
      next.add(new Config(config.state(), config.done() & ~bit, config.used()));
    } else if (visited.add(config)) {
      open.push(config);
    }
  }

  /** Marks every in-flight read that matches the state as done. */
  private Config applyMatchingReads(List<Image> state, long done, BigInteger used) {
    long settled = done;
    for (long remaining = reads & ~done; remaining != 0; remaining &= remaining - 1) {
      int i = Long.numberOfTrailingZeros(remaining);
      if (inFlight[i].apply(state) != null) {
        settled |= 1L << i;
      }
    }
    return new Config(state, settled, used);
  }

  /** Returns the slot that holds the transition. Null finds a free slot. */
  private int slotOf(@Nullable Transition transition) {
    for (int i = 0; i < SLOTS; i++) {
      if (inFlight[i] == transition) {
        return i;
      }
    }
    return NOT_FOUND;
  }

  private void addOptional(Transition transition) {
    Integer duplicate = latestByEffect.put(transition.action.parts(), optional.size());
    previousDuplicate.add(duplicate == null ? NOT_FOUND : duplicate);
    optional.add(transition);
  }

  private List<Event> events() {
    Map<Key, Integer> positions = new HashMap<>();
    for (Key key : keySet.keys()) {
      positions.put(key, positions.size());
    }
    Observations observations = new Observations(keySet.actions());
    List<Event> events = new ArrayList<>(2 * keySet.actions().size());
    for (AtomicAction action : keySet.actions()) {
      if (action.optional() && observations.isIrrelevant(action)) {
        continue;
      }
      int[] keyPositions =
          action.parts().stream().mapToInt(p -> Lookups.require(positions, p.key())).toArray();
      Transition transition = new Transition(action, keyPositions);
      events.add(new Event(action.entry().invoked(), false, transition));
      if (!action.optional()) {
        events.add(new Event(action.entry().returned(), true, transition));
      }
    }
    // Invocations sort first on equal timestamps, so adjacent operations count as overlapping.
    events.sort(Comparator.comparingLong(Event::time).thenComparing(Event::isReturn));
    return events;
  }
}
