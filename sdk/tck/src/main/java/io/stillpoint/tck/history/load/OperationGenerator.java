package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Source;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Generates one client thread's pseudorandom operations from the plan's seed. Not thread-safe. */
final class OperationGenerator {
  /** Number of distinct hash keys in the global index. */
  private static final int GLOBAL_HASHES = 20;

  private final LoadPlan plan;
  private final String table;
  private final String writer;
  private final Random random;
  private long writeCount;
  private String lastWritten = Values.s("none yet");

  /**
   * Creates a generator.
   *
   * @param writer a name unique across all threads and processes, which makes written values unique
   */
  OperationGenerator(LoadPlan plan, String table, String writer, int thread) {
    this.plan = plan;
    this.table = table;
    this.writer = writer;
    this.random = new Random(plan.seed() * 31 + thread);
  }

  /** Returns the next request: one operation, or the writes of a BatchWriteItem. */
  List<Operation> next() {
    int partition = partition();
    Key key = key(partition, random.nextInt(plan.ranges()));
    int roll = random.nextInt(100);
    if (roll < 18) {
      return List.of(put(key).returning(occasionalReturns(Returns.ALL_OLD)));
    } else if (roll < 24) {
      return List.of(put(key).when(randomCondition()));
    } else if (roll < 34) {
      return List.of(
          Write.add(key, WorkloadSchema.COUNTER, 1 + random.nextInt(2))
              .when(occasionalCondition()));
    } else if (roll < 38) {
      return List.of(
          new Write(
              key, randomIndexUpdate(), Condition.ALWAYS, occasionalReturns(Returns.ALL_NEW)));
    } else if (roll < 45) {
      return List.of(Write.delete(key).returning(occasionalReturns(Returns.ALL_OLD)));
    } else if (roll < 48) {
      return List.of(Write.delete(key).when(randomCondition()));
    } else if (roll < 53) {
      return List.of(new Transaction(transactionWrites(partition)));
    } else if (roll < 56) {
      return batch();
    } else if (roll < 80) {
      return List.of(Read.get(key));
    } else if (roll < 84) {
      return List.of(Read.eventual(key));
    } else if (roll < 88) {
      return List.of(new Read(Source.BATCH_GET, partitionKeys(partition), true, View.TABLE));
    } else if (roll < 93) {
      return List.of(Read.snapshot(partitionKeys(partition)));
    } else if (roll < 97) {
      return List.of(new Read(Source.QUERY, partitionKeys(partition), true, View.TABLE));
    }
    return List.of(
        new Read(Source.QUERY, partitionKeys(partition), true, WorkloadSchema.LOCAL_VIEW));
  }

  private int partition() {
    return random.nextDouble() < plan.hotFraction() ? 0 : random.nextInt(plan.partitions());
  }

  private Key key(int partition, int range) {
    return new Key(table, Values.s("p" + partition), Values.s("r" + range));
  }

  private List<Key> partitionKeys(int partition) {
    List<Key> keys = new ArrayList<>();
    for (int range = 0; range < plan.ranges(); range++) {
      keys.add(key(partition, range));
    }
    return keys;
  }

  private Write put(Key key) {
    lastWritten = Values.s(writer + "-" + ++writeCount);
    Map<String, String> attributes = new TreeMap<>();
    attributes.put(WorkloadSchema.VALUE, lastWritten);
    if (random.nextInt(4) > 0) {
      attributes.put(WorkloadSchema.GLOBAL_HASH, Values.s("g" + random.nextInt(GLOBAL_HASHES)));
    }
    if (random.nextInt(4) > 0) {
      attributes.put(WorkloadSchema.LOCAL_RANGE, Values.n(random.nextInt(1000)));
    }
    return Write.put(key, Image.of(attributes));
  }

  /** Returns an update that moves or removes the item's index entries. */
  private Mutation randomIndexUpdate() {
    String hash = Values.s("g" + random.nextInt(GLOBAL_HASHES));
    return switch (random.nextInt(4)) {
      case 0, 1 -> Mutation.Update.set(WorkloadSchema.GLOBAL_HASH, hash);
      case 2 ->
          new Mutation.Update(
              Map.of(WorkloadSchema.GLOBAL_HASH, hash),
              Map.of(),
              Set.of(WorkloadSchema.LOCAL_RANGE));
      default -> Mutation.Update.remove(WorkloadSchema.LOCAL_RANGE);
    };
  }

  private List<Write> transactionWrites(int partition) {
    List<Key> keys = partitionKeys(partition);
    Collections.shuffle(keys, random);
    List<Write> writes = new ArrayList<>();
    for (Key key : keys.subList(0, Math.min(keys.size(), 2 + random.nextInt(2)))) {
      int roll = random.nextInt(10);
      if (roll < 6) {
        writes.add(put(key).when(occasionalCondition()));
      } else if (roll < 8) {
        writes.add(Write.add(key, WorkloadSchema.COUNTER, 1).returning(Returns.NONE));
      } else if (roll < 9) {
        writes.add(Write.delete(key));
      } else {
        writes.add(new Write(key, new Mutation.Check(), Condition.EXISTS, Returns.NONE));
      }
    }
    return writes;
  }

  private List<Operation> batch() {
    List<Operation> writes = new ArrayList<>();
    Set<Key> used = new java.util.HashSet<>();
    for (int i = 0; i < 2 + random.nextInt(6); i++) {
      Key key = key(partition(), random.nextInt(plan.ranges()));
      if (used.add(key)) {
        writes.add(random.nextInt(4) == 0 ? Write.delete(key) : put(key));
      }
    }
    return writes;
  }

  private Condition randomCondition() {
    return switch (random.nextInt(3)) {
      case 0 -> Condition.ABSENT;
      case 1 -> Condition.EXISTS;
      default -> Condition.equal(WorkloadSchema.VALUE, lastWritten);
    };
  }

  private Condition occasionalCondition() {
    return random.nextInt(4) == 0 ? Condition.EXISTS : Condition.ALWAYS;
  }

  private Returns occasionalReturns(Returns returns) {
    return random.nextInt(3) == 0 ? returns : Returns.NONE;
  }
}
