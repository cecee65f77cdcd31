package io.stillpoint.backup.recovery;

/** Whether a disaster recovery only reports what it would do. */
enum Mode {
  DRY_RUN,
  APPLY
}
