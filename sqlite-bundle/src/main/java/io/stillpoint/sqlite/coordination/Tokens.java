package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.sqlite.database.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;

/** Issues tokens and checks them, inside the operation that they guard. */
final class Tokens {
  private static final String OF_RESOURCE = "SELECT token FROM owners WHERE resource = ?";
  private static final String OF_JOB = "SELECT token FROM jobs WHERE id = ? AND state = 'CLAIMED'";

  private Tokens() {}

  static FencingToken next(
      Connection connection, FencingToken.Kind kind, String subject, String owner, long generation)
      throws SQLException {
    return new FencingToken(
        kind,
        subject,
        owner,
        SqliteEpoch.current(connection).number(),
        generation,
        UUID.randomUUID().toString());
  }

  /** Whether a token is its subject's present one. */
  static boolean holds(Connection connection, FencingToken token) throws SQLException {
    PreparedStatement select =
        connection.prepare(token.kind() == FencingToken.Kind.RESOURCE ? OF_RESOURCE : OF_JOB);
    select.setString(1, token.subject());
    try (ResultSet row = select.executeQuery()) {
      return row.next()
          && row.getString(1).equals(token.id())
          && token.epoch() == SqliteEpoch.current(connection).number();
    }
  }
}
