package io.stillpoint.engine.access.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.SigningSecret;
import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.access.role.SessionEpoch;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Issues and validates sessions (IAM-4). Thread-safe.
 *
 * <p>The cache spares a request the decryption, the parsing of the session policy and the
 * derivation of the signing key. It holds no verdict: each request checks the expiry, the
 * withdrawals and the role again. Cached sessions outlast a rotation of the master key, whereas the
 * earlier key, which may have leaked, opens no further token.
 */
@Component(service = Sessions.class)
public final class Sessions {
  /** No role allows a longer session. */
  private static final Duration MAX_DURATION = Duration.ofHours(12);

  private static final long MAX_CACHED_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private static final int ID_BYTES = 10;

  private final KeyRing ring;
  private final RoleDirectory roles;
  private final DeploymentStore records;
  private final SettingsSource settings;
  private final EngineClock clock;
  private final Cache<String, OpenSession> byKeyId =
      Caffeine.newBuilder()
          .maximumWeight(MAX_CACHED_BYTES)
          .weigher((String keyId, OpenSession open) -> open.estimatedBytes())
          .expireAfterWrite(MAX_DURATION)
          .executor(Runnable::run)
          .build();

  @Activate
  public Sessions(
      @Reference KeyRing ring,
      @Reference RoleDirectory roles,
      @Reference DeploymentStore records,
      @Reference SettingsSource settings,
      @Reference EngineClock clock) {
    this.ring = ring;
    this.roles = roles;
    this.records = records;
    this.settings = settings;
    this.clock = clock;
  }

  /**
   * Issues a session that the caller has authorized. Blocks to read the master key.
   *
   * @throws ServiceException if the token would be too long, or the master key is unusable
   */
  public OpenSession issue(
      DeclaredRole role, SessionIdentity identity, Origin origin, Duration duration) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    Instant expires = Collections.min(List.of(now.plus(duration), origin.notAfter()));
    Session session =
        new Session(
            records.knownDeployment().orElseThrow(Sessions::notCaughtUp),
            role.id(),
            identity,
            origin.through(role),
            now,
            expires,
            SigningSecret.generate());
    String keyId = "SPT" + MasterKey.random(ID_BYTES).hex().toUpperCase(Locale.ROOT);
    String token = SessionTokens.seal(session, keyId, ring.masterKeyInUse());
    if (token.length() > SessionTokens.MAX_LENGTH) {
      throw new ServiceException(
          ErrorType.REQUEST_TOO_LARGE,
          "The session token would have %s characters, and the limit is %s. Shorten the session policy or the tags."
              .formatted(token.length(), SessionTokens.MAX_LENGTH));
    }
    return cache(keyId, token, session, role);
  }

  /**
   * Returns the session of a token, whose signature the caller must still verify. Blocks only until
   * the access keys are loaded.
   *
   * @return empty if the token is invalid or revoked
   * @throws ServiceException if it has expired, or this server is behind the one that issued it
   */
  public Optional<OpenSession> find(String keyId, String token) {
    OpenSession cached = byKeyId.getIfPresent(keyId);
    if (cached != null && cached.token().equals(token)) {
      return validate(cached.session)
          .map(role ->
              role.equals(cached.role()) ? cached : cache(keyId, token, cached.session, role));
    }
    return ring.state().masterKeys().stream()
        .flatMap(master -> SessionTokens.open(token, keyId, master).stream())
        .findFirst()
        .flatMap(session -> validate(session).map(role -> cache(keyId, token, session, role)));
  }

  /** Returns {@code ROLE/SESSION} if the session is cached, even if it has ended. */
  public Optional<String> nameOf(String keyId) {
    return Optional.ofNullable(byKeyId.getIfPresent(keyId)).map(open -> open.principal().name());
  }

  /** Returns the session's role as it is now, or fails as {@link #find} does. */
  private Optional<DeclaredRole> validate(Session session) {
    if (!clock.instant().isBefore(session.expires())) {
      throw new ServiceException(
          ErrorType.EXPIRED_TOKEN, "The security token included in the request is expired");
    }
    // A server learns its deployment's ID with the first record.
    String deployment = records.knownDeployment().orElseThrow(Sessions::notCaughtUp);
    if (!session.deployment().equals(deployment)) {
      return Optional.empty();
    }
    if (!Collections.disjoint(records.withdrawn(), session.origin().endedBy())) {
      return Optional.empty();
    }
    for (Map.Entry<String, SessionEpoch> assumed : session.origin().epochs().entrySet()) {
      if (!isCurrent(assumed.getKey(), assumed.getValue())) {
        return Optional.empty();
      }
    }
    return roles.findById(session.roleId());
  }

  /** Throws an error that SDKs retry if the issuing server knew more of the role than this one. */
  private boolean isCurrent(String roleId, SessionEpoch epoch) {
    SessionEpoch known = roles.findById(roleId).map(DeclaredRole::sessionEpoch).orElse(null);
    boolean behind =
        known == null
            ? !records.withdrawn().contains(Withdrawal.ofAccess(roleId))
            : known.revocations() < epoch.revocations();
    requireCaughtUp(!behind);
    return epoch.equals(known);
  }

  private static void requireCaughtUp(boolean caughtUp) {
    if (!caughtUp) {
      throw notCaughtUp();
    }
  }

  private static ServiceException notCaughtUp() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "This server has not caught up with the session's role yet.");
  }

  private OpenSession cache(String keyId, String token, Session session, DeclaredRole role) {
    OpenSession open = new OpenSession(keyId, token, session, role, settings.current().region());
    byKeyId.put(keyId, open);
    return open;
  }
}
