package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;

/** Issues tokens' ids and checks tokens, inside the transaction that they guard. */
final class Tokens {
  /** The present epoch, in a statement; see RecoveryEpoch for why it needs no lock. */
  static final String EPOCH = "(SELECT number FROM recovery_epoch)";

  private static final String OF_RESOURCE =
      " FROM owners WHERE resource = ? AND token = ? AND epoch = " + EPOCH;

  private static final String OF_JOB =
      " FROM jobs WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = " + EPOCH;

  /**
   * Whoever replaces the token waits until this transaction ends, and whoever guards with the same
   * token does too, so that an owner's actions have the order of their commits.
   */
  private static final String HELD = " FOR NO KEY UPDATE";

  private Tokens() {}

  static String freshId() {
    return UUID.randomUUID().toString();
  }

  /**
   * FROM and WHERE of the row that a token is the present one of, which is locked; two arguments.
   */
  static String locked(FencingToken.Kind kind) {
    return (kind == FencingToken.Kind.RESOURCE ? OF_RESOURCE : OF_JOB) + HELD;
  }

  /** Fills the arguments of {@link #locked}. */
  static void bind(PreparedStatement statement, int first, FencingToken token) throws SQLException {
    statement.setString(first, token.subject());
    statement.setString(first + 1, token.id());
  }

  /** Whether a token is its subject's present one; it is until the transaction ends. */
  static boolean holds(Session session, FencingToken token) throws SQLException {
    try (PreparedStatement select = session.prepare("SELECT 1" + locked(token.kind()))) {
      bind(select, 1, token);
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }
}
