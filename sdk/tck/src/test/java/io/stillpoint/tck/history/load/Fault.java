package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.check.Dump;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A consistency violation that can be injected into a valid history. */
enum Fault {
  /** The final dump lacks an item that was put and not deleted afterward. */
  LOST_ITEM {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      List<Map<String, String>> items = new ArrayList<>(dump.items());
      for (Map<String, String> item : dump.items()) {
        if (mustExist(entries, dump, item)) {
          items.remove(item);
          return with(dump, items, dump.indexes());
        }
      }
      return null;
    }
  },
  /** The final dump contains an item that no client wrote. */
  INVENTED_ITEM {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      List<Map<String, String>> items = new ArrayList<>(dump.items());
      items.add(Map.of("pk", "S:nowhere", "sk", "S:r0", "n", "N:1"));
      return with(dump, items, dump.indexes());
    }
  },
  /** A consistent read returns a value that was never written. */
  INVENTED_VALUE {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return replace(
              entries,
              random,
              e -> e.operation() instanceof Read r && r.consistent() && r.view().index().isEmpty(),
              Fault::invented)
          ? dump
          : null;
    }
  },
  /** An ADD returns an impossible sum. */
  WRONG_SUM {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return replace(
              entries,
              random,
              e -> e.operation() instanceof Write w && w.returns() == Returns.ALL_NEW,
              Fault::wrongSum)
          ? dump
          : null;
    }
  },
  /** A write returns an old item that never existed. */
  WRONG_OLD_ITEM {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return replace(
              entries,
              random,
              e -> e.operation() instanceof Write w && w.returns() == Returns.ALL_OLD,
              Fault::invented)
          ? dump
          : null;
    }
  },
  /** A write that is visible in the final dump is reported as rejected with HTTP 503. */
  APPLIED_DESPITE_503 {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return replace(
              entries,
              random,
              e ->
                  e.operation() instanceof Write w
                      && w.returns() == Returns.NONE
                      && isInDump(e, dump),
              i -> new Outcome.NotApplied("503"))
          ? dump
          : null;
    }
  },
  INDEX_ENTRY_EXTRA {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      Map<String, String> extra = new TreeMap<>();
      extra.putAll(Map.of("pk", "S:nowhere", "sk", "S:r0", "l", "N:3", "v", "S:old"));
      return withIndex(dump, WorkloadSchema.LOCAL_INDEX, l -> l.add(extra));
    }
  },
  INDEX_ENTRY_MISSING {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return dump.indexes().get(WorkloadSchema.GLOBAL_INDEX).isEmpty()
          ? null
          : withIndex(dump, WorkloadSchema.GLOBAL_INDEX, l -> l.remove(random.nextInt(l.size())));
    }
  },
  INDEX_ENTRY_STALE {
    @Override
    Dump inject(List<Entry> entries, Dump dump, Random random) {
      return dump.indexes().get(WorkloadSchema.GLOBAL_INDEX).isEmpty()
          ? null
          : withIndex(
              dump,
              WorkloadSchema.GLOBAL_INDEX,
              l -> {
                Map<String, String> entry = new TreeMap<>(l.get(0));
                entry.put("n", "N:99999");
                l.set(0, entry);
              });
    }
  };

  private interface Change {
    void apply(List<Map<String, String>> entries);
  }

  private interface Corruption {
    /** Returns the corrupted outcome, or null if the corruption does not apply. */
    Outcome apply(List<Image> original);
  }

  /**
   * Injects the fault, possibly modifying {@code entries}.
   *
   * @return the dump to check, or null if the fault does not apply to this history
   */
  abstract Dump inject(List<Entry> entries, Dump dump, Random random);

  private static Outcome invented(List<Image> original) {
    List<Image> corrupted = new ArrayList<>(original);
    corrupted.set(0, Image.v("never written"));
    return new Outcome.Ok(corrupted);
  }

  private static Outcome wrongSum(List<Image> original) {
    Map<String, String> attributes = new HashMap<>(original.get(0).attributes());
    String sum = attributes.get(WorkloadSchema.COUNTER);
    if (sum == null) {
      return null;
    }
    // Exceed the total of all ADDs in a run, including those with an unknown outcome.
    attributes.put(
        WorkloadSchema.COUNTER, Values.n(Values.decimal(sum).longValueExact() + 1_000_000));
    return new Outcome.Ok(List.of(Image.of(attributes)));
  }

  private static boolean replace(
      List<Entry> entries, Random random, Predicate<Entry> where, Corruption corruption) {
    int start = random.nextInt(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      int at = (start + i) % entries.size();
      Entry e = entries.get(at);
      if (e.outcome() instanceof Outcome.Ok ok && where.test(e)) {
        Outcome replacement = corruption.apply(ok.images());
        if (replacement != null) {
          entries.set(
              at,
              new Entry(
                  e.process(),
                  e.number(),
                  e.thread(),
                  e.operation(),
                  e.invoked(),
                  e.returned(),
                  replacement));
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether the final dump contains this put's value. */
  private static boolean isInDump(Entry entry, Dump dump) {
    return entry.operation() instanceof Write write
        && write.mutation() instanceof Mutation.Put put
        && dump.items().stream()
            .anyMatch(
                i -> put.image().get(WorkloadSchema.VALUE).equals(i.get(WorkloadSchema.VALUE)));
  }

  /** Returns whether an acknowledged put started after every delete of the key had completed. */
  private static boolean mustExist(List<Entry> entries, Dump dump, Map<String, String> item) {
    Key key = dump.table().keyOf(item);
    long lastDelete = Long.MIN_VALUE;
    for (Entry entry : entries) {
      if (writes(entry, key, Mutation.Delete.class)) {
        if (entry.outcome() instanceof Outcome.Unknown) {
          return false;
        }
        lastDelete = Math.max(lastDelete, entry.returned());
      }
    }
    for (Entry entry : entries) {
      if (entry.outcome() instanceof Outcome.Ok
          && entry.invoked() > lastDelete
          && writes(entry, key, Mutation.Put.class)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the operation includes a mutation of the given type on the key. */
  private static boolean writes(Entry entry, Key key, Class<? extends Mutation> type) {
    List<Write> writes = List.of();
    if (entry.operation() instanceof Write write) {
      writes = List.of(write);
    } else if (entry.operation() instanceof Transaction transaction) {
      writes = transaction.writes();
    }
    return writes.stream().anyMatch(w -> w.key().equals(key) && type.isInstance(w.mutation()));
  }

  private static Dump with(
      Dump dump, List<Map<String, String>> items, Map<String, List<Map<String, String>>> indexes) {
    return new Dump(dump.table(), items, indexes, dump.startNanos(), dump.endNanos());
  }

  private static Dump withIndex(Dump dump, String index, Change change) {
    Map<String, List<Map<String, String>>> indexes = new HashMap<>(dump.indexes());
    List<Map<String, String>> entries = new ArrayList<>(indexes.get(index));
    change.apply(entries);
    indexes.put(index, entries);
    return with(dump, dump.items(), indexes);
  }
}
