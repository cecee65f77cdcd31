package io.stillpoint.tck.storage;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.tck.snapshot.SnapshotBehavior;
import io.stillpoint.tck.snapshot.SnapshotHooks;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * One database, fresh for each test, that the contract tests open an instance on. The vendor
 * implements it; the kit closes it.
 */
public interface BackendUnderTest extends AutoCloseable {
  /**
   * What a table of compatible backends calls it: the database with its version, as it says that
   * itself, and how it is used if there are several ways. Also asked when it is closed.
   */
  String name();

  /**
   * Opens the instance, also again after {@link Instance#close}, and returns when it serves. One is
   * open at a time.
   */
  Instance open() throws IOException;

  /**
   * Opens the instance so that a deleted table stays DELETING for a while, whatever it holds.
   * Without it deletes are judged as far as chance shows them.
   *
   * @return empty if the backend has no {@code stillpoint.controlPlaneDelay}
   */
  default Optional<Instance> openWithDelayedDeletes(Duration delay) throws IOException {
    return Optional.empty();
  }

  /** Whether {@code StorageEngine.lock} keeps others from keys; else it answers that it cannot. */
  default boolean locksKeys() {
    return false;
  }

  /** Whether what was committed is there after close and open: {@code stillpoint.durable}. */
  boolean isDurable();

  /** What it declares of its snapshots, where the contract leaves it a choice. */
  SnapshotBehavior snapshotBehavior();

  /** How the database is restored; empty if the kit cannot do that. */
  default Optional<Restores> restores() {
    return Optional.empty();
  }

  /**
   * Who tries to open the database beside the open instance, where {@code stillpoint.updateMode} is
   * EXCLUSIVE; empty if the database may be shared.
   */
  default Optional<Rivals> rivals() {
    return Optional.empty();
  }

  /** Removes the database. No instance is open. */
  @Override
  void close() throws IOException;

  /** Copies the database and puts the copy back. No instance is open. */
  interface Restores {
    /** Copies the database and the mark that is kept outside it (COORD-7). */
    void keep() throws IOException;

    /**
     * Puts the last copy back.
     *
     * @param withMark whether the mark outside is put back too
     */
    void restore(boolean withMark) throws IOException;
  }

  /**
   * Second owners of a database that has one. Each opens an instance as the backend's bundle does,
   * and closes it at once if it serves.
   */
  interface Rivals {
    /** By classes loaded anew in this process: why it is refused; empty if it serves. */
    String inAnotherLoader() throws Exception;

    /** In a process of its own: why it is refused; empty if it serves. */
    String inAnotherProcess() throws Exception;
  }

  /** A serving instance. */
  interface Instance extends AutoCloseable {
    StorageEngine storage();

    /** Its coordination store; null if it registers no such service, and so cannot be home. */
    default CoordinationStore coordination() {
      return null;
    }

    /** Its snapshots; null if it registers no such service. */
    default SnapshotEngine snapshots() {
      return null;
    }

    /** A look into its snapshots; empty if the backend offers none. */
    default Optional<SnapshotHooks> hooks() {
      return Optional.empty();
    }

    /** Leaves service in an orderly way. */
    @Override
    void close() throws IOException;
  }
}
