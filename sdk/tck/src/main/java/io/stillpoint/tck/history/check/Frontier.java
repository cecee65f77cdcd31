package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Image;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A set of search configurations that discards dominated ones. A configuration dominates another if
 * they differ only in the optional actions they have used, and it has used a subset of them. It can
 * then reach every state that the other can.
 */
final class Frontier {

  /**
   * One possible configuration of the linearizability search.
   *
   * @param state the image of each key in the key set
   * @param done the in-flight actions that have taken effect, one bit per slot
   * @param used the optional actions that have taken effect, one bit each
   */
  record Config(List<Image> state, long done, BigInteger used) {}

  private record Position(List<Image> state, long done) {}

  private final Map<Position, List<BigInteger>> usedSets = new LinkedHashMap<>();
  private long comparisons;

  /** Adds a configuration, or returns false if an existing one dominates it. */
  boolean add(Config config) {
    List<BigInteger> existing =
        usedSets.computeIfAbsent(new Position(config.state, config.done), s -> new ArrayList<>(1));
    comparisons += 1 + existing.size();
    for (BigInteger used : existing) {
      if (used.andNot(config.used).signum() == 0) {
        return false;
      }
    }
    existing.removeIf(used -> config.used.andNot(used).signum() == 0);
    existing.add(config.used);
    return true;
  }

  /** Returns the number of comparisons made, which counts toward the search's step limit. */
  long comparisons() {
    return comparisons;
  }

  boolean isEmpty() {
    return usedSets.isEmpty();
  }

  List<Config> configs() {
    List<Config> all = new ArrayList<>(usedSets.size());
    usedSets.forEach((position, sets) ->
        sets.forEach(s -> all.add(new Config(position.state, position.done, s))));
    return all;
  }

  /** Returns the distinct key states of all configurations. */
  List<List<Image>> states() {
    Map<List<Image>, Boolean> distinct = new HashMap<>();
    usedSets.keySet().forEach(position -> distinct.put(position.state, true));
    return List.copyOf(distinct.keySet());
  }
}
