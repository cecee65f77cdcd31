package io.stillpoint.console.web;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Issues single-use sign-in tokens and exchanges them for sessions. Both exist only in this
 * server's memory. Thread-safe.
 *
 * <p>The maps hold digests, so the time that a lookup takes reveals nothing about a secret.
 */
final class Sessions {
  static final Duration TOKEN_LIFETIME = Duration.ofMinutes(5);
  static final Duration SESSION_LIFETIME = Duration.ofHours(8);
  private static final int SECRET_BYTES = 24;
  private static final String DEVELOPER = "developer";

  private final InstantSource clock;
  private final Map<String, Holder> tokens = new HashMap<>();
  private final Map<String, Holder> sessions = new HashMap<>();

  /** The digest of the token in the link of {@code --dev}, which works any number of times. */
  private Optional<String> link = Optional.empty();

  private volatile boolean forDevelopment;

  private record Holder(String user, Instant expiry) {}

  /** A new session and the secret that identifies it in later requests. */
  record Session(String user, String secret) {}

  Sessions(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a new sign-in token for a shell user. */
  synchronized String issueToken(String user) {
    return issue(tokens, user, TOKEN_LIFETIME);
  }

  /** Makes these the sessions of a development server, which has printed a link with a token. */
  synchronized void openForDevelopment(String token) {
    forDevelopment = true;
    link = Optional.of(digest(token));
  }

  boolean isForDevelopment() {
    return forDevelopment;
  }

  /** Uses up a token. Returns empty if it is unknown, used or expired. */
  synchronized Optional<Session> signIn(String token) {
    if (link.equals(Optional.of(digest(token)))) {
      return Optional.of(new Session(DEVELOPER, issue(sessions, DEVELOPER, SESSION_LIFETIME)));
    }
    return Optional.ofNullable(unexpired(tokens).remove(digest(token)))
        .map(
            holder -> new Session(holder.user(), issue(sessions, holder.user(), SESSION_LIFETIME)));
  }

  /** Returns the user of a session, or empty if the session is unknown or expired. */
  synchronized Optional<String> userOf(String secret) {
    return Optional.ofNullable(unexpired(sessions).get(digest(secret))).map(Holder::user);
  }

  synchronized void signOut(String secret) {
    sessions.remove(digest(secret));
  }

  /** Invalidates all tokens and sessions, and returns the number of sessions. */
  synchronized int revokeAll() {
    int count = unexpired(sessions).size();
    link = Optional.empty();
    tokens.clear();
    sessions.clear();
    return count;
  }

  private String issue(Map<String, Holder> holders, String user, Duration lifetime) {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    String secret = HexFormat.of().formatHex(random);
    unexpired(holders).put(digest(secret), new Holder(user, clock.instant().plus(lifetime)));
    return secret;
  }

  private Map<String, Holder> unexpired(Map<String, Holder> holders) {
    Instant now = clock.instant();
    holders.values().removeIf(holder -> !now.isBefore(holder.expiry()));
    return holders;
  }

  static String digest(String secret) {
    return HexFormat.of().formatHex(sha256().digest(secret.getBytes(StandardCharsets.UTF_8)));
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every Java runtime provides SHA-256", e);
    }
  }
}
