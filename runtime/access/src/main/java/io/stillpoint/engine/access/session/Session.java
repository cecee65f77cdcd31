package io.stillpoint.engine.access.session;

import static io.stillpoint.engine.codec.FieldType.EPOCH_MILLIS;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.RecordCodec;
import java.time.Instant;

/**
 * The content of a session token.
 *
 * @param deployment the ID of the deployment, whose clones have the same master key and roles
 * @param secret the secret access key
 */
record Session(
    String deployment,
    String roleId,
    SessionIdentity identity,
    Origin origin,
    Instant issued,
    Instant expires,
    String secret) {
  private static final int FORMAT = 1;

  static final RecordCodec<Session> CODEC =
      RecordCodec.json(
          "session",
          fields -> {
            fields.format("format", FORMAT);
            return new Session(
                fields.required("deployment", TEXT, Session::deployment),
                fields.required("role", TEXT, Session::roleId),
                fields.inline(SessionIdentity.LAYOUT, Session::identity),
                fields.inline(Origin.LAYOUT, Session::origin),
                fields.required("issued", EPOCH_MILLIS, Session::issued),
                fields.required("expires", EPOCH_MILLIS, Session::expires),
                fields.required("secret", TEXT, Session::secret));
          });

  /** Omits the secret. */
  @Override
  public String toString() {
    return identity.name();
  }
}
