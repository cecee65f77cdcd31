package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.support.coordination.EpochSql;
import java.sql.SQLException;
import java.util.UUID;

/** Issues fencing tokens, and validates them inside the operation that they guard. */
final class FencingTokens {
  private static final String SELECT_RESOURCE_TOKEN = "SELECT token FROM owners WHERE resource = ?";
  private static final String SELECT_JOB_TOKEN =
      "SELECT token FROM jobs WHERE id = ? AND state = 'CLAIMED'";

  private FencingTokens() {}

  static FencingToken issue(
      Connection connection, FencingToken.Kind kind, String subject, String owner, long generation)
      throws SQLException {
    return new FencingToken(
        kind,
        subject,
        owner,
        EpochSql.current(connection).number(),
        generation,
        UUID.randomUUID().toString());
  }

  /** Returns whether a token is the latest for its resource or job, and from the current epoch. */
  static boolean isCurrent(Connection connection, FencingToken token) throws SQLException {
    String sql =
        token.kind() == FencingToken.Kind.RESOURCE ? SELECT_RESOURCE_TOKEN : SELECT_JOB_TOKEN;
    return connection
            .find(sql, row -> row.getString(1).equals(token.id()), token.subject())
            .orElse(false)
        && token.epoch() == EpochSql.current(connection).number();
  }
}
