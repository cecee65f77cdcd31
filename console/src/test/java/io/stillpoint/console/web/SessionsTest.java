package io.stillpoint.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the lifetimes of sign-in tokens and sessions. */
@Tag("OPS-6")
class SessionsTest {
  private Instant now = Instant.EPOCH;
  private final Sessions sessions = new Sessions(() -> now);

  @Test
  void rejectsExpiredToken() {
    String token = sessions.issueToken("ada");
    now = now.plus(Duration.ofMinutes(5));
    assertEquals(Optional.empty(), sessions.signIn(token));
  }

  @Test
  void endsSessionAfterEightHoursDespiteUse() {
    String secret = sessions.signIn(sessions.issueToken("ada")).orElseThrow().secret();
    now = now.plus(Duration.ofHours(7));
    assertEquals(Optional.of("ada"), sessions.userOf(secret));
    now = now.plus(Duration.ofHours(1));
    assertEquals(Optional.empty(), sessions.userOf(secret));
  }

  @Test
  void revokesUnusedTokens() {
    String token = sessions.issueToken("ada");
    sessions.revokeAll();
    assertEquals(Optional.empty(), sessions.signIn(token));
  }
}
