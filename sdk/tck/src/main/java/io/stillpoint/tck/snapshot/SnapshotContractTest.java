package io.stillpoint.tck.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Drain;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.harness.SnapshotHooks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/**
 * Base class of the snapshot contracts, with test tables, items and access to hooks. The class
 * timeout catches a backend that hangs outside {@link Drain}, whose own timeout is shorter.
 */
@Timeout(300)
public abstract class SnapshotContractTest extends ContractTest {
  /** The default key schema of test tables. */
  static final KeySchema KEY =
      new KeySchema(attribute("p", AttributeValue.Type.S), attribute("s", AttributeValue.Type.S));

  /** A global index key over attributes that {@link #item} sets. */
  private static final KeySchema INDEX_KEY =
      new KeySchema(
          attribute("colour", AttributeValue.Type.S), attribute("round", AttributeValue.Type.N));

  final SnapshotBehavior behavior() {
    return backendUnderTest().snapshotBehavior();
  }

  /** Skips backends without snapshots, which run {@link UnsupportedSnapshotsContract} instead. */
  @BeforeEach
  void requireSupported() {
    Assumptions.assumeTrue(behavior().supported(), "not run: declared as unsupported");
    assertEquals(
        behavior().observable(),
        instance().hooks().isPresent(),
        "the instance provides hooks if and only if the backend declares them");
  }

  /** Returns the hooks. If there are none, reports which feature the test cannot observe. */
  final Optional<SnapshotHooks> hooks(String feature) {
    if (instance().hooks().isEmpty()) {
      noteUnobserved(feature + " (needs hooks)");
    }
    return instance().hooks();
  }

  /** Returns the hooks, or skips the test if there are none. */
  final SnapshotHooks requireHooks(String feature) {
    requireObservable(instance().hooks().isPresent(), feature + " (needs hooks)");
    return instance().hooks().orElseThrow();
  }

  static KeyAttribute attribute(String name, AttributeValue.Type type) {
    return new KeyAttribute(name, type);
  }

  static TableDefinition definition(
      String name, TableStatus status, KeySchema key, List<IndexDefinition> indexes) {
    return new TableDefinition(
        TableId.random(),
        ACCOUNT,
        name,
        status,
        Instant.ofEpochMilli(1_700_000_000_000L),
        key,
        TableDefinition.PAY_PER_REQUEST,
        Throughput.NONE,
        "STANDARD",
        false,
        indexes,
        Spaces.FIRST_INDEX + indexes.size(),
        null);
  }

  /** Returns the definition of the test index with the given zero-based number. */
  static IndexDefinition index(int number, IndexStatus status) {
    return new IndexDefinition(
        "index" + number,
        IndexDefinition.Kind.GLOBAL,
        Spaces.FIRST_INDEX + number,
        INDEX_KEY,
        new Projection(Projection.Type.ALL, List.of()),
        status,
        status == IndexStatus.CREATING,
        Throughput.NONE);
  }

  /** Creates an ACTIVE table with a composite key and one global index. */
  final TableWriter indexedTable(String name) {
    return TableWriter.create(
        storage(),
        definition(name, TableStatus.ACTIVE, KEY, List.of(index(0, IndexStatus.ACTIVE))));
  }

  /** Returns a test item. The number determines its key; the round distinguishes its versions. */
  static Map<String, AttributeValue> item(int number, int round) {
    return Map.of(
        "p", AttributeValue.s("p" + number % 7),
        "s", AttributeValue.s(String.format("s%06d", number)),
        "colour", AttributeValue.s(number % 2 == 0 ? "red" : "green"),
        "round", AttributeValue.n(round));
  }

  static List<Map<String, AttributeValue>> items(int from, int to, int round) {
    return IntStream.range(from, to).mapToObj(number -> item(number, round)).toList();
  }

  /** Opens a snapshot the same way as the engine. */
  final TableSnapshot open(String table) {
    // Long enough for the tests that pause the call.
    return open(table, Deadline.after(Duration.ofMinutes(2)));
  }

  final TableSnapshot open(String table, Deadline deadline) {
    return TableSnapshots.open(snapshotEngine(), ACCOUNT, table, deadline);
  }

  final int freePermits() {
    return storage().limits().freePermits();
  }
}
