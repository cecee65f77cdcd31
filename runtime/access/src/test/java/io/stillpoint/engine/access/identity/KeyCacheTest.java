package io.stillpoint.engine.access.identity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.jwks.SigningKeys;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-5")
class KeyCacheTest {
  private static final String CACHE = "[IAM-5/cache]";

  private final TestIssuer first = new TestIssuer("https://id.example");
  private final TestIssuer second = new TestIssuer(first.url());
  private final TestClock clock = new TestClock();
  private final AtomicInteger fetches = new AtomicInteger();
  private final Semaphore waiters = new Semaphore(1);
  private volatile CompletableFuture<String> published = completedFuture(first.jwks());
  private final KeyCache cache =
      new KeyCache(
          first.url(),
          deadline -> {
            fetches.incrementAndGet();
            return SigningKeys.parse(published.join());
          },
          clock,
          waiters);

  @Test
  void fetchesForUnknownKeyButNotForEachToken() {
    assertEquals("signed", check(first));
    published = completedFuture(second.jwks());
    assertEquals("not signed", check(second), CACHE);
    clock.advance(KeyCache.FETCH_PAUSE);
    assertEquals("signed", check(first));
    assertEquals(1, fetches.get());
    assertEquals("signed", check(second));
    assertEquals("not signed", check(first));
    assertEquals(2, fetches.get());
  }

  @Test
  void dropsWithdrawnKey() {
    assertEquals("signed", check(first));
    published = completedFuture(second.jwks());
    clock.advance(KeyCache.FRESH_FOR);
    assertEquals("not signed", check(first), CACHE);
  }

  @Test
  void survivesOnlyBoundedOutage() {
    assertEquals("signed", check(first));
    published = completedFuture("Bad gateway");
    clock.advance(KeyCache.USABLE_FOR.minusMinutes(1));
    assertEquals("signed", check(first));
    assertEquals("ISSUER_UNREACHABLE", check(second));
    assertEquals(2, fetches.get());
    clock.advance(Duration.ofMinutes(1));
    assertEquals("ISSUER_UNREACHABLE", check(first), CACHE);
  }

  @Test
  void reportsFailureUntilFetchSucceeds() {
    published = CompletableFuture.failedFuture(new IllegalArgumentException("bad port"));
    assertEquals("ISSUER_UNREACHABLE", check(first));
    assertTrue(cache.problem().orElseThrow().contains("bad port"));
    published = completedFuture(first.jwks());
    clock.advance(KeyCache.FETCH_PAUSE);
    assertEquals("signed", check(first));
    assertEquals(Optional.empty(), cache.problem());
  }

  @Test
  void silentIssuerHoldsFewThreads() throws Exception {
    published = new CompletableFuture<>();
    BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
    try {
      Threads.start("one", () -> outcomes.add(check(first)));
      Threads.start("other", () -> outcomes.add(check(first)));
      assertEquals("ISSUER_UNREACHABLE", outcomes.poll(15, TimeUnit.SECONDS), CACHE);
    } finally {
      published.complete(first.jwks());
    }
    assertEquals("signed", outcomes.take());
    assertEquals(1, waiters.availablePermits());
    assertEquals(1, fetches.get(), CACHE);
  }

  @Test
  void fetchOutlastsTheDeadlineOfItsRequest() {
    published = new CompletableFuture<>();
    assertEquals("ISSUER_UNREACHABLE", check(first, Duration.ZERO));
    published.complete(first.jwks());
    assertEquals("signed", check(first));
    assertEquals(1, fetches.get());
  }

  private String check(TestIssuer signer) {
    return check(signer, Duration.ofMinutes(1));
  }

  private String check(TestIssuer signer, Duration timeout) {
    try {
      return cache.hasSigned(new Token(signer.token()), Deadline.after(timeout))
          ? "signed"
          : "not signed";
    } catch (RefusedTokenException e) {
      return e.refusal().reason().name();
    }
  }
}
