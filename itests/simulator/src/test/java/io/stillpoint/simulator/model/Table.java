package io.stillpoint.simulator.model;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** What the clients and operators know about the table that has a name. */
public sealed interface Table permits LiveTable, Table.Creating, Table.Migrating, Table.Deleting {
  /**
   * It was requested by CreateTable or a restore, and has not been seen ACTIVE.
   *
   * @param acknowledged whether it must appear, unless its job reports a failure
   * @param job the ID of the acknowledged restore that fills it
   * @param settings those that it must have
   */
  record Creating(
      boolean acknowledged,
      Optional<String> job,
      ExpectedItems expected,
      Map<Setting, Boolean> settings)
      implements Table {}

  /**
   * It is the copy of a migration.
   *
   * @param acknowledged whether it must exist
   * @param finishRequested when an operator first asked for the pending end, if one has
   */
  record Migrating(boolean acknowledged, Optional<Duration> finishRequested) implements Table {}

  /**
   * Its deletion was requested.
   *
   * @param survivor what it is if it stays; empty if the deletion was acknowledged
   */
  record Deleting(Optional<Table> survivor) implements Table {}
}
