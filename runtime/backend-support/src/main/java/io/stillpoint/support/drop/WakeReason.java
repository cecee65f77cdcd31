package io.stillpoint.support.drop;

/** The event that made the {@link DropPoller} run a pass. The names appear in gauge names. */
public enum WakeReason {
  START("instance started"),
  TIMER("timer"),
  OPERATOR("operator request"),
  OTHER_SERVER("notified by another server"),
  TABLE_DELETED("table deleted"),
  CREATION_FAILED("table creation failed"),
  TABLE_CHANGED("table definition changed"),
  SNAPSHOT_DRAINED("snapshot fully read"),
  SNAPSHOT_FAILED("snapshot failed"),
  SNAPSHOT_CLOSED("snapshot closed early"),
  SNAPSHOT_NOT_OPENED("snapshot failed to open");

  /** The wording shown to operators. */
  final String description;

  WakeReason(String description) {
    this.description = description;
  }
}
