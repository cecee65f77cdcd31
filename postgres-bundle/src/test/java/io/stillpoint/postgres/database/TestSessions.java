package io.stillpoint.postgres.database;

import java.sql.Connection;

/** Creates sessions outside a pool. */
public final class TestSessions {
  private TestSessions() {}

  /** Returns a session that no deadline cancels. It cannot commit. */
  public static Session unwatched(Connection connection) {
    return new Session(connection, null);
  }
}
