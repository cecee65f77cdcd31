package io.stillpoint.backup.config;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.deployment.ownership.Decision;
import io.stillpoint.engine.deployment.ownership.Decision.Code;
import io.stillpoint.engine.deployment.ownership.Observation.Token;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The tokens that a check of a backup store has read, and the decision on them.
 *
 * @param settings those that name the store
 * @param row the home's token as it was read, for a conditional write
 * @param own the token in the metadata store, or {@link OwnerToken#NONE}
 * @param stored the token in the backup store, likewise
 * @param newTimeline whether the home has left the timeline of its own token
 */
public record Examination(
    BackupSettings settings,
    String deployment,
    Optional<VersionedRow> row,
    OwnerToken own,
    OwnerToken stored,
    Token token,
    boolean newTimeline,
    Decision decision) {
  public Code code() {
    return decision.code();
  }

  /** Returns whether the store may be written, but lacks its file, or the home its memory of it. */
  boolean needsClaim() {
    return decision.serves()
        && !settings.store().isPrivate()
        && (token != Token.CURRENT || !own.hasClaimed(settings.store()));
  }

  /** The row is written before the file, so it remembers a claim only once a file has been seen. */
  Set<String> nextClaims() {
    Set<String> claims = new HashSet<>();
    if (own.claims() != null && own.deployments().contains(deployment)) {
      claims.addAll(own.claims());
    }
    if (token == Token.CURRENT || token == Token.AHEAD) {
      claims.add(settings.store().digest());
    } else {
      claims.remove(settings.store().digest());
    }
    return claims;
  }
}
