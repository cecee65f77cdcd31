package io.stillpoint.postgres.database;

import java.util.Optional;

/** Decides whether an existing schema may be migrated. */
@FunctionalInterface
public interface UpgradeGate {

  /** Returns why the schema must keep its stored version, or empty if it may be migrated. */
  Optional<String> refusal(int stored, int target);
}
