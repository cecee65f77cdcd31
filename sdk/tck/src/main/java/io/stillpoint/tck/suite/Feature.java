package io.stillpoint.tck.suite;

/** What a backend declares, or its instance offers. Features decide which contracts apply. */
public enum Feature {
  /** The backend declares that acknowledged writes survive a crash. */
  DURABLE("the backend is not durable"),
  /** The backend declares the update mode {@code EXCLUSIVE}, which is the default. */
  EXCLUSIVE("the update mode is OVERLAPPING"),
  /** The backend declares the update mode {@code OVERLAPPING}. */
  OVERLAPPING("the update mode is EXCLUSIVE"),
  /** The instance opens snapshots. */
  SNAPSHOTS("the backend has no snapshots"),
  /** The instance refuses every snapshot as unsupported. */
  NO_SNAPSHOTS("the backend has snapshots"),
  /** The instance has a coordination store. Without one, the contracts test the generic store. */
  COORDINATION("the backend has no coordination store of its own");

  /** Why a contract that needs this feature does not apply. */
  final String absence;

  Feature(String absence) {
    this.absence = absence;
  }
}
