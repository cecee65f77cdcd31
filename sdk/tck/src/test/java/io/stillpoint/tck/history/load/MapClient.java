package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.check.TableModel.IndexModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * An in-memory table that is linearizable by construction. Each operation takes effect under one
 * lock, between two short delays that make operations overlap. Some operations are reported as not
 * applied or unknown; half of the unknown ones take effect.
 */
final class MapClient implements Client {
  private static final long LATENCY_NANOS = 1_000;

  private final Map<Key, Image> items = new TreeMap<>();
  private final Random random;
  private final int failuresPerThousand;

  /** Creates a client that returns HTTP 500 and HTTP 503 outcomes, each at the given rate. */
  MapClient(long seed, int failuresPerThousand) {
    this.random = new Random(seed);
    this.failuresPerThousand = failuresPerThousand;
  }

  @Override
  public Outcome execute(Operation operation) {
    LockSupport.parkNanos(LATENCY_NANOS);
    Outcome outcome;
    synchronized (this) {
      int roll = random.nextInt(1000);
      if (roll < failuresPerThousand) {
        if (roll % 2 == 0) {
          apply(operation);
        }
        outcome = new Outcome.Unknown("500");
      } else if (roll < 2 * failuresPerThousand) {
        outcome = new Outcome.NotApplied("503");
      } else {
        outcome = apply(operation);
      }
    }
    LockSupport.parkNanos(LATENCY_NANOS);
    return outcome;
  }

  @Override
  public List<Outcome> batchWrite(List<Write> writes) {
    return writes.stream().map(this::execute).toList();
  }

  @Override
  public void close() {}

  synchronized Dump dump(TableModel table) {
    long start = System.nanoTime();
    List<Map<String, String>> all = new ArrayList<>();
    items.forEach((key, image) -> {
      Map<String, String> item = new TreeMap<>(image.attributes());
      item.put(table.hash(), key.hash());
      item.put(table.range(), key.range());
      all.add(item);
    });
    Map<String, List<Map<String, String>>> indexes = new HashMap<>();
    for (IndexModel index : table.indexes()) {
      List<Map<String, String>> entries = new ArrayList<>();
      all.forEach(item -> table.entryOf(index, item).ifPresent(entries::add));
      indexes.put(index.name(), entries);
    }
    return new Dump(table, all, indexes, start, System.nanoTime());
  }

  private Outcome apply(Operation operation) {
    if (operation instanceof Read read) {
      return new Outcome.Ok(
          read.keys().stream().map(k -> imageAt(k).project(read.view())).toList());
    }
    List<Write> writes =
        operation instanceof Write write ? List.of(write) : ((Transaction) operation).writes();
    if (writes.stream().anyMatch(w -> !w.condition().holds(imageAt(w.key())))) {
      return new Outcome.ConditionFailed(writes.stream().map(this::part).toList());
    }
    List<Image> returned = new ArrayList<>();
    for (Write write : writes) {
      Image before = imageAt(write.key());
      Image after = write.mutation().apply(before);
      if (after.exists()) {
        items.put(write.key(), after);
      } else {
        items.remove(write.key());
      }
      if (write.returns() != Returns.NONE) {
        returned.add(write.returns() == Returns.ALL_NEW ? after : before);
      }
    }
    return operation instanceof Transaction
        ? Outcome.DONE
        : new Outcome.Ok(Collections.unmodifiableList(returned));
  }

  private Outcome.Part part(Write write) {
    Image now = imageAt(write.key());
    boolean failed = !write.condition().holds(now);
    return new Outcome.Part(failed, failed ? now : null);
  }

  private Image imageAt(Key key) {
    return items.getOrDefault(key, Image.ABSENT);
  }
}
