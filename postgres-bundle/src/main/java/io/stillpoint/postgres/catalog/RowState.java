package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.TableState;

/**
 * The column {@code state} of the relations {@code tables} and {@code fence}, which store these
 * names. It extends {@link TableState} by two states that the engine never sees.
 */
enum RowState {
  /**
   * Only in {@code tables}: the name is reserved, but the relations may not exist yet. Readers
   * treat the table as absent.
   */
  CREATING,
  LIVE,
  DELETING,
  /** Only in {@code fence}: the table was deleted, and its row rejects a delayed creation. */
  GONE;

  static RowState of(TableState state) {
    return switch (state) {
      case LIVE -> LIVE;
      case DELETING -> DELETING;
    };
  }
}
