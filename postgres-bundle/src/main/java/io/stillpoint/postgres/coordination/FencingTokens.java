package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.postgres.database.Session;
import java.sql.SQLException;
import java.util.UUID;

/** Generates fencing token IDs and validates tokens inside the transactions they guard. */
final class FencingTokens {
  /** A subquery for the current epoch. {@code RecoveryEpoch} explains why it needs no lock. */
  static final String EPOCH = "(SELECT number FROM recovery_epoch)";

  private static final String FROM_OWNER_ROW =
      " FROM owners WHERE resource = ? AND token = ? AND epoch = " + EPOCH;

  private static final String FROM_JOB_ROW =
      " FROM jobs WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = " + EPOCH;

  /**
   * Blocks takeovers until the transaction ends. The lock also conflicts with itself, so an owner's
   * actions are numbered in commit order.
   */
  private static final String ROW_LOCK = " FOR NO KEY UPDATE";

  private FencingTokens() {}

  static String newId() {
    return UUID.randomUUID().toString();
  }

  /**
   * Returns SQL, from {@code FROM} onward, that selects and locks a token's row if the token is
   * current. Its parameters are the token's subject and ID.
   */
  static String lockingClause(FencingToken.Kind kind) {
    return (kind == FencingToken.Kind.RESOURCE ? FROM_OWNER_ROW : FROM_JOB_ROW) + ROW_LOCK;
  }

  /** Returns whether the token is current. If so, it remains current until the transaction ends. */
  static boolean lockIfCurrent(Session session, FencingToken token) throws SQLException {
    return session.exists("SELECT 1" + lockingClause(token.kind()), token.subject(), token.id());
  }
}
