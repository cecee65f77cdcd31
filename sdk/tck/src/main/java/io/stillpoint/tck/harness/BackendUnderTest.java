package io.stillpoint.tck.harness;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A test database on which the TCK opens backend instances. The vendor implements this interface.
 * The TCK obtains a new one for each test and closes it afterward.
 */
public interface BackendUnderTest extends AutoCloseable {
  /**
   * Returns the column title for the compatibility table: the database name, its reported version
   * and any layout variant. Must also work after {@link #close}.
   */
  String name();

  /**
   * Opens an instance and waits until it is serving. May be called again after {@link
   * Instance#close}; only one instance is open at a time, unless the update mode is OVERLAPPING.
   */
  Instance open() throws IOException;

  /**
   * Opens an instance on which deleted tables stay DELETING for at least the given delay.
   *
   * @return empty if the backend has no such setting, which skips the tests that need it
   */
  default Optional<Instance> openWithDelayedDeletes(Duration delay) throws IOException {
    return Optional.empty();
  }

  /**
   * Does at once what the database otherwise does in the background to discard overwritten and
   * deleted entries, such as a compaction or vacuum. Called between the steps of a test, after
   * {@link StorageEngine#flush}. Snapshots may be open, and it must not wait for them.
   *
   * @param instance an open instance that {@link #open} has returned
   * @return false if this is not implemented, which the report then mentions
   */
  default boolean compact(Instance instance) throws IOException {
    return false;
  }

  /** Returns whether the backend supports {@link StorageEngine#lock}. */
  default boolean locksKeys() {
    return false;
  }

  /**
   * Returns the weakenings of the contract that the backend needs. {@code WeakeningContract}
   * verifies them.
   */
  default Set<Weakening> weakenings() {
    return Set.of();
  }

  /** Returns the order in which a scan visits partition keys. Override this for token order. */
  default Comparator<Bytes> partitionOrder() {
    return Comparator.naturalOrder();
  }

  /**
   * Returns how often a test repeats a sequence of commits. A backend with slow commits may lower
   * the number. Below a fifth, the races are inconclusive.
   */
  default int repetitions(int usual) {
    return usual;
  }

  /**
   * Returns the {@link BackendProperties} with which the bundle registers such an instance. They
   * select the contracts, so take them from the bundle's own code. {@code BundleContract} compares
   * them with what the packaged bundle declares.
   */
  Map<String, ?> properties();

  /** Returns whether the properties declare that committed data survives the process. */
  default boolean isDurable() {
    return Boolean.parseBoolean(String.valueOf(properties().get(BackendProperties.DURABLE)));
  }

  /** Returns the update mode that the properties declare. */
  default UpdateMode updateMode() {
    Object mode = properties().get(BackendProperties.UPDATE_MODE);
    return mode == null ? UpdateMode.EXCLUSIVE : UpdateMode.valueOf(mode.toString());
  }

  /**
   * Returns a way to open this database from another process or class loader. A durable backend
   * must implement this method.
   */
  default Opener opener() {
    throw new AssertionError("a durable backend must implement BackendUnderTest.opener()");
  }

  /**
   * Returns the folder with all files of an embedded database, or empty if a database server owns
   * them. The TCK makes their reads and writes fail, and replaces the folder's contents while no
   * instance is open. A durable EXCLUSIVE backend must implement this method.
   */
  default Optional<Path> folder() {
    if (isDurable() && updateMode() == UpdateMode.EXCLUSIVE) {
      throw new AssertionError("an embedded backend must implement BackendUnderTest.folder()");
    }
    return Optional.empty();
  }

  /** Returns the backend's declared snapshot behavior. */
  SnapshotBehavior snapshotBehavior();

  /** Returns backup and restore operations, which {@code RecoveryContract} requires. */
  default Optional<Backups> backups() {
    return Optional.empty();
  }

  /**
   * Returns the backend's last release on this database, usually from {@code
   * PreviousJar.fromProperty}. Without one, the report says that {@code UpgradeContract} did not
   * run.
   */
  default Optional<PreviousVersion> previousVersion() {
    return Optional.empty();
  }

  /** Removes the database. Called after the instance is closed. */
  @Override
  void close() throws IOException;

  /** Backs up and restores the database. Called only while no instance is open. */
  interface Backups {
    /** Copies the database and the epoch file stored outside it (COORD-7). */
    void backUp() throws IOException;

    /**
     * Restores the latest backup.
     *
     * @param withEpochFile whether to restore the epoch file too
     */
    void restore(boolean withEpochFile) throws IOException;
  }

  /**
   * Opens an instance as {@link BackendUnderTest#open} does. It is serialized, so write it as a
   * lambda that captures only values such as strings, and not a {@code Path} or {@code this}.
   */
  @FunctionalInterface
  interface Opener extends Serializable {
    Instance open() throws IOException;
  }

  /** The services of an open instance. */
  interface Instance extends AutoCloseable {
    StorageEngine storage();

    /** Returns the backend's own coordination store, or null to have the generic one tested. */
    default @Nullable CoordinationStore coordination() {
      return null;
    }

    /** Returns the snapshot engine, or null if the backend has none. */
    default @Nullable SnapshotEngine snapshots() {
      return null;
    }

    /** Returns the snapshot test hooks, if the backend provides them. */
    default Optional<SnapshotHooks> hooks() {
      return Optional.empty();
    }

    /** Shuts the instance down gracefully. */
    @Override
    void close() throws IOException;
  }
}
