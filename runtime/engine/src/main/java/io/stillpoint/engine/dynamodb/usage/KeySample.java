package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Keeps a uniform sample of the partition keys that were accessed, by reservoir sampling. It is
 * exact for light traffic, and under load most accesses only increment a counter. Thread-safe.
 */
final class KeySample {
  private static final int SIZE = 1024;

  /** In a partial sample, a key that appears less often may be there by chance. */
  private static final int MIN_OCCURRENCES = 3;

  private final AtomicLong accesses = new AtomicLong();
  private final AtomicReferenceArray<Key> keys = new AtomicReferenceArray<>(SIZE);

  /** A partition of a table or, unless the index is empty, of an index. */
  record Key(String account, String table, String index, List<AttributeValue> values) {}

  void add(TableDefinition table, String index, List<AttributeValue> values) {
    long seen = accesses.getAndIncrement();
    long slot = seen < SIZE ? seen : ThreadLocalRandom.current().nextLong(seen + 1);
    if (slot < SIZE) {
      keys.set((int) slot, new Key(table.account(), table.name(), index, values));
    }
  }

  /** Adds each key's estimated number of accesses to {@code totals}. */
  void addEstimatesTo(Map<Key, Double> totals) {
    double weight = Math.max(1, (double) accesses.get() / SIZE);
    IntStream.range(0, SIZE)
        .mapToObj(keys::get)
        .filter(Objects::nonNull)
        .collect(Collectors.groupingBy(key -> key, Collectors.counting()))
        .forEach((key, count) -> {
          if (weight == 1 || count >= MIN_OCCURRENCES) {
            totals.merge(key, count * weight, Double::sum);
          }
        });
  }
}
