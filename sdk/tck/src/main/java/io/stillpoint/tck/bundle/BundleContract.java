package io.stillpoint.tck.bundle;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that the packaged bundle works with its own class loader. The other contracts run on the
 * test class path, which hides a missing embedded jar or a wrong manifest. Run it after packaging.
 */
@Tag("VEND-1")
@Timeout(120)
public abstract class BundleContract implements BackendSource {
  private TestFramework framework;

  /**
   * Returns the bundle's jar. By default, the system property {@code stillpoint.tck.bundle} names
   * it.
   */
  protected Path jar() {
    return Path.of(
        Objects.requireNonNull(
            System.getProperty("stillpoint.tck.bundle"),
            "stillpoint.tck.bundle is not set; run this test with mvn verify"));
  }

  /** Returns the settings of an instance on a test database, except {@code instance}. */
  protected abstract Map<String, String> settings() throws Exception;

  /** Returns this test's framework, in which the bundle is started but not yet configured. */
  protected final TestFramework framework() {
    return framework;
  }

  @BeforeEach
  void startFramework(@TempDir Path folder) throws Exception {
    framework = new TestFramework(folder);
    framework.start(jar());
  }

  @AfterEach
  void stopFramework() throws Exception {
    if (framework != null) {
      framework.stop();
    }
  }

  @Test
  void servesBeforeAndAfterBundleUpdate() throws Exception {
    framework.configure(settings());
    assertServes();
    framework.backend().update();
    assertServes();
  }

  /**
   * The properties and services select the contracts, so a difference would leave a promise
   * untested.
   */
  @Test
  void declaresPropertiesThatWereTested() throws Exception {
    framework.configure(settings());
    framework.awaitStatus(InstanceStatus.SERVING);
    try (BackendUnderTest backend = backend()) {
      for (String key :
          List.of(
              BackendProperties.DURABLE,
              BackendProperties.UPDATE_MODE,
              BackendProperties.NON_BLOCKING,
              BackendProperties.SCAN_ORDER)) {
        requireEqual(
            "VEND-4/declared",
            "the bundle declares " + key + " as BackendUnderTest.properties() does",
            String.valueOf(backend.properties().get(key)),
            String.valueOf(framework.property(key)));
      }
      if (framework.service(CoordinationStore.class) != null) {
        // The bundle may have the same database open.
        framework.backend().stop();
        try (BackendUnderTest.Instance tested = backend.open()) {
          require(
              "VEND-4/declared",
              "Instance.coordination() returns the store that the bundle registers",
              tested.coordination() != null,
              () -> "null, so no coordination contract has run");
        }
      }
    }
  }

  /** Makes real calls, because a driver loads most of its classes on first use. */
  private void assertServes() throws InterruptedException {
    framework.awaitStatus(InstanceStatus.SERVING);
    StorageEngine storage = framework.requireService(StorageEngine.class);
    Deadline deadline = Deadline.after(Duration.ofSeconds(30));
    TableId id = TableId.random();
    StoredTable table =
        storage.create(
            new NewTable(
                id,
                "000000000000",
                "Bundle-" + id.value(),
                Set.copyOf(Spaces.FIXED),
                Bytes.utf8("v1")),
            deadline);
    EntryKey key = new EntryKey(Bytes.utf8("p"), Bytes.utf8("s"));
    Entry entry = new Entry(key, WriteId.fresh(), ItemEntry.value(key, 2, Bytes.utf8("{}")));
    Change put = Change.put(id, Spaces.ITEMS, key, Expectation.absent(), entry.value());
    assertInstanceOf(
        CommitOutcome.Applied.class,
        Commits.commit(
            storage, new Batch(entry.writeId(), List.of(table.at()), List.of(put)), deadline));
    assertEquals(
        List.of(entry),
        Stages.await(
            storage.read(
                List.of(table.at()), List.of(new ReadKey(id, Spaces.ITEMS, key)), true, deadline)));
    if (storage.limits().permits() > 0) {
      try (TableSnapshot snapshot =
          framework
              .requireService(SnapshotEngine.class)
              .openTableSnapshot(table.account(), table.name(), deadline)) {
        assertEquals(entry, snapshot.items().next());
      }
    }
    storage.delete(table.at(), deadline);
  }
}
