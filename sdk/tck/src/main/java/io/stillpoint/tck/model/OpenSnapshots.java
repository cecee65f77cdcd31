package io.stillpoint.tck.model;

import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.model.Scenario.Snapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The snapshots that a scenario keeps open. Does nothing if the backend has no snapshots. */
final class OpenSnapshots implements AutoCloseable {
  private final List<CheckedSnapshot> open = new ArrayList<>();
  private final Snapshots use;
  private final int permits;
  private final Supplier<CheckedSnapshot> opener;

  OpenSnapshots(Snapshots use, int permits, Supplier<CheckedSnapshot> opener) {
    this.use = use;
    this.permits = permits;
    this.opener = opener;
  }

  void beforeWrite() {
    if (use != Snapshots.NONE) {
      openOne();
    }
    if (use == Snapshots.PARTLY_READ || use == Snapshots.ABANDONED) {
      open.forEach(CheckedSnapshot::readOne);
    }
  }

  void afterWrite() {
    if (use == Snapshots.ABANDONED) {
      close();
    }
    if (use == Snapshots.ABANDONED || use == Snapshots.OVERLAPPING) {
      openOne();
    }
  }

  private void openOne() {
    if (open.size() < permits) {
      open.add(opener.get());
    }
  }

  /** Prepares for a drop, which a stream of items outlasts only if the backend declares so. */
  void beforeDrop(SnapshotBehavior.Ending declared) {
    if (declared == SnapshotBehavior.Ending.COMPLETE) {
      open.forEach(CheckedSnapshot::advanceToItems);
    } else {
      finish();
    }
  }

  /** Reads the snapshots to their ends, and compares them with the model. */
  void finish() {
    open.forEach(CheckedSnapshot::finish);
    close();
  }

  @Override
  public void close() {
    open.forEach(CheckedSnapshot::close);
    open.clear();
  }
}
