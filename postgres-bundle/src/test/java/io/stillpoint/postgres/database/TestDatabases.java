package io.stillpoint.postgres.database;

import java.util.Optional;

/** Opens databases for tests that need no instance around them. */
public final class TestDatabases {
  static final UpgradeGate NO_UPGRADE = (stored, target) -> Optional.of("Not confirmed.");

  private TestDatabases() {}

  public static Database open(Address address, int connections) throws DatabaseException {
    return Database.open(
        "test", address, connections, null, new PrimaryMark(null, false), NO_UPGRADE);
  }
}
