package io.stillpoint.tck.model;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.LargeEntries;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the keys and values of a {@link Shape}. Three quarters of the keys share one partition,
 * and each other key has its own. Not thread-safe.
 */
public final class Population {
  private static final int VALUE_OFFSETS = 1 << 16;
  private static final int KEY_ALLOWANCE = 4096;

  private final Random random;
  private final Limits limits;
  private final int valueBytes;
  private final List<EntryKey> keys = new ArrayList<>();

  /** Incompressible bytes, of which each value is a slice. */
  private final Bytes noise;

  public Population(Shape shape, BackendUnderTest backend, Limits limits, Random random) {
    this.random = random;
    this.limits = limits;
    // An item and its index entry must fit in one batch.
    valueBytes = (int) Math.min(shape.valueBytes(), limits.maxBatchBytes() / 2 - KEY_ALLOWANCE);
    noise = LargeEntries.value(random.nextInt(), valueBytes + VALUE_OFFSETS);
    int count = shape.entries(backend);
    int loners = count / 4;
    // The first part is empty, which a partition key never is.
    List<Bytes> partitions = new ArrayList<>(parts(shape, loners + 2, 2048).subList(1, loners + 2));
    Bytes shared = partitions.remove(partitions.size() / 2);
    List<Bytes> sorts = parts(shape, count - loners, 1024);
    sorts.forEach(sort -> keys.add(new EntryKey(shared, sort)));
    for (int i = 0; i < loners; i++) {
      keys.add(new EntryKey(partitions.get(i), sorts.get(i % 3)));
    }
  }

  private List<Bytes> parts(Shape shape, int count, int longest) {
    Bytes stem = shape == Shape.LONG_KEYS ? noise.slice(0, longest - 2) : Bytes.EMPTY;
    return Boundaries.byteStrings(count).stream().map(stem::concat).toList();
  }

  public List<EntryKey> keys() {
    return List.copyOf(keys);
  }

  public Bytes sharedPartition() {
    return keys.get(0).partition();
  }

  /** Returns a new value of the shape's size. */
  public Bytes value(EntryKey key) {
    return value(key, valueBytes - random.nextInt(8));
  }

  private Bytes value(EntryKey key, int length) {
    int offset = random.nextInt(VALUE_OFFSETS);
    return Model.value(key, noise.slice(offset, offset + length));
  }

  /** Returns a new value of a few bytes, which a backend may store elsewhere than a large one. */
  Bytes tinyValue(EntryKey key) {
    return value(key, random.nextInt(4));
  }

  boolean hasFullSize(@Nullable Entry entry) {
    return entry != null && entry.value().length() >= valueBytes;
  }

  /** Returns how many entries of this shape one batch can hold. */
  public int batchCapacity() {
    int keyBytes =
        keys.stream()
            .mapToInt(key -> key.partition().length() + key.sort().length())
            .max()
            .orElseThrow();
    return (int)
        Math.min(
            limits.maxBatchEntries(),
            limits.maxBatchBytes() / (keyBytes + EntryHeader.LENGTH + valueBytes));
  }

  /** Returns up to {@code count} evenly spaced elements, including the first and the last. */
  public static <T> List<T> sample(List<T> all, int count) {
    return all.size() <= count
        ? all
        : IntStream.range(0, count)
            .mapToObj(i -> all.get(i * (all.size() - 1) / (count - 1)))
            .toList();
  }
}
