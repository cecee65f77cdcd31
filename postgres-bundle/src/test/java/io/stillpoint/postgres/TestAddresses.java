package io.stillpoint.postgres;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.postgres.database.Address.Host;
import io.stillpoint.postgres.database.SessionLease;
import io.stillpoint.support.config.SecretReference;
import java.util.List;

/** The addresses at which the backend reaches the databases of test servers. */
public final class TestAddresses {
  private TestAddresses() {}

  /** Returns the address of a database on the shared {@link TestServer}, for the superuser. */
  public static Address of(String database) {
    return of(TestServer.port(), database);
  }

  /** Returns the address of a database behind another port, such as a proxy's. */
  public static Address of(int port, String database) {
    return of(port, database, "postgres");
  }

  /** Returns the address of both hosts of a pair, for the superuser. */
  public static Address of(ReplicatedPair pair) {
    List<Host> hosts =
        List.of(
            new Host("localhost", pair.primary().port()),
            new Host("localhost", pair.standby().port()));
    return new Address(
        hosts,
        "postgres",
        "postgres",
        SecretReference.NONE,
        "stillpoint",
        "disable",
        "",
        "",
        SessionLease.DEFAULT);
  }

  public static Address of(int port, String database, String role) {
    return new Address(
        "localhost", port, database, role, SecretReference.NONE, "stillpoint", "disable", "");
  }

  /**
   * Returns the address of a database for a role with only the privileges that an instance needs.
   */
  public static Address unprivileged(String database) {
    TestServer.execute(
        database,
        "DO $$ BEGIN CREATE ROLE plain LOGIN; EXCEPTION WHEN duplicate_object THEN END $$");
    TestServer.execute(database, "GRANT CREATE ON DATABASE " + database + " TO plain");
    return of(TestServer.port(), database, "plain");
  }
}
