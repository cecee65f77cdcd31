package io.stillpoint.postgres.database;

import java.util.Optional;

/** Decides whether an existing schema may be migrated. */
@FunctionalInterface
public interface UpgradeGate {
  /** Refuses every migration. */
  UpgradeGate CLOSED = (stored, target) -> Optional.of("The schema needs an upgrade.");

  /** Returns why the schema must keep its stored version, or empty if it may be migrated. */
  Optional<String> refusal(int stored, int target);
}
