package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Keys that must be checked together because transactions connect them, with all actions on those
 * keys. Most key sets have one key.
 */
record KeySet(List<Key> keys, List<AtomicAction> actions) {

  /** Partitions actions into independent key sets with union-find. */
  static Collection<KeySet> partition(List<AtomicAction> actions) {
    Map<Key, Key> parents = new HashMap<>();
    for (AtomicAction action : actions) {
      Key first = findRoot(parents, action.parts().get(0).key());
      for (KeyAccess part : action.parts()) {
        parents.put(findRoot(parents, part.key()), first);
      }
    }
    Map<Key, List<AtomicAction>> keySets = new LinkedHashMap<>();
    for (AtomicAction action : actions) {
      keySets
          .computeIfAbsent(findRoot(parents, action.parts().get(0).key()), k -> new ArrayList<>())
          .add(action);
    }
    return keySets.values().stream().map(KeySet::containing).toList();
  }

  /** Returns a single key set with exactly these actions. */
  static KeySet containing(List<AtomicAction> actions) {
    TreeSet<Key> keys = new TreeSet<>();
    actions.forEach(a -> a.parts().forEach(p -> keys.add(p.key())));
    return new KeySet(List.copyOf(keys), actions);
  }

  /** Returns one key set per key. Checking these key sets does not verify transaction atomicity. */
  Collection<KeySet> splitByKey() {
    return partition(actions.stream().flatMap(a -> a.split().stream()).toList());
  }

  private static Key findRoot(Map<Key, Key> parents, Key key) {
    Key current = key;
    for (Key parent = parents.putIfAbsent(current, current);
        parent != null && !parent.equals(current); ) {
      current = parent;
      parent = parents.get(current);
    }
    parents.put(key, current);
    return current;
  }
}
