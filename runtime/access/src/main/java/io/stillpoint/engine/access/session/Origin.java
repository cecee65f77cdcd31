package io.stillpoint.engine.access.session;

import io.stillpoint.engine.access.KeyRole;
import io.stillpoint.engine.access.StoredKey;
import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.access.role.Issuer;
import io.stillpoint.engine.access.role.SessionEpoch;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.deployment.signed.DeploymentFormat;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * What a session was obtained with. A session that is obtained with another one inherits its
 * origin, so nobody escapes a revocation by assuming a further role.
 *
 * @param anonymous whether the first caller proved nothing, because the server had no access key
 * @param endedBy the withdrawals that end the session: of the key and its role, or of the issuer
 * @param epochs by the ID of each role that was assumed, its epoch at that time
 * @param notAfter when the key expires; {@link Instant#MAX} if it does not, or there is none
 */
public record Origin(
    boolean anonymous,
    Set<Withdrawal> endedBy,
    Map<String, SessionEpoch> epochs,
    Instant notAfter) {
  public static final Origin ANONYMOUS = new Origin(true, Set.of(), Map.of(), Instant.MAX);

  private static final Layout<SessionEpoch> EPOCH =
      fields ->
          new SessionEpoch(
              fields.required("revocations", FieldType.INT, SessionEpoch::revocations),
              fields.required("digest", FieldType.TEXT, SessionEpoch::digest));

  static final Layout<Origin> LAYOUT =
      fields ->
          new Origin(
              fields.required("anonymous", FieldType.BOOLEAN, Origin::anonymous),
              fields.required(
                  "endedBy", FieldType.setOf(DeploymentFormat.WITHDRAWAL), Origin::endedBy),
              fields.required("epochs", FieldType.mapOf(FieldType.objectOf(EPOCH)), Origin::epochs),
              fields.required("notAfter", FieldType.ISO_TIME, Origin::notAfter));

  public static Origin of(StoredKey key) {
    Withdrawal revocation = Withdrawal.ofKey(key.id());
    Set<Withdrawal> endedBy =
        key.grant().role() instanceof KeyRole.Declared role
            ? Set.of(revocation, Withdrawal.ofAccess(role.id()))
            : Set.of(revocation);
    return new Origin(false, endedBy, Map.of(), key.grant().expires().orElse(Instant.MAX));
  }

  public static Origin of(Issuer issuer) {
    return new Origin(false, Set.of(Withdrawal.ofAccess(issuer.id())), Map.of(), Instant.MAX);
  }

  /** Returns the origin of a session of this role. */
  Origin through(DeclaredRole role) {
    Map<String, SessionEpoch> all = new HashMap<>(epochs);
    // A session that renews itself while it is being revoked must not enter the new epoch.
    all.putIfAbsent(role.id(), role.sessionEpoch());
    return new Origin(anonymous, endedBy, Map.copyOf(all), notAfter);
  }
}
