package io.stillpoint.engine.access.session;

import io.stillpoint.engine.access.SigningSecret;
import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.policy.Principal;
import java.time.Instant;

/**
 * A session with its token, and with the principal that one version of its role gives it.
 * Thread-safe.
 */
public final class OpenSession {
  private static final int BYTES_PER_TOKEN_CHARACTER = 8;

  /** Once parsed, a policy full of wildcards or of short statements was measured at about 100. */
  private static final int BYTES_PER_POLICY_CHARACTER = 128;

  final Session session;
  private final String keyId;
  private final String token;
  private final DeclaredRole role;
  private final Principal principal;
  private final SigningSecret secret;

  OpenSession(String keyId, String token, Session session, DeclaredRole role, String region) {
    this.keyId = keyId;
    this.token = token;
    this.session = session;
    this.role = role;
    principal = session.identity().principal(role, session.issued(), region);
    secret = new SigningSecret(session.secret());
  }

  /** Estimates the heap that this holds, apart from the role. */
  int estimatedBytes() {
    return BYTES_PER_TOKEN_CHARACTER * token.length()
        + BYTES_PER_POLICY_CHARACTER * session.identity().policy().orElse("").length();
  }

  public String keyId() {
    return keyId;
  }

  public String token() {
    return token;
  }

  public SigningSecret secret() {
    return secret;
  }

  public DeclaredRole role() {
    return role;
  }

  public Principal principal() {
    return principal;
  }

  public Origin origin() {
    return session.origin();
  }

  public Instant expires() {
    return session.expires();
  }
}
