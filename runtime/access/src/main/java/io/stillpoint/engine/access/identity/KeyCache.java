package io.stillpoint.engine.access.identity;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.identity.WebIdentities.Reason;
import io.stillpoint.engine.access.jwks.KeySetException;
import io.stillpoint.engine.access.jwks.SigningKeys;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the keys of one issuer. Anyone can send a token that names the issuer, so the cache limits
 * how often tokens cause a fetch, and how many requests wait for it. Thread-safe.
 */
final class KeyCache {
  /** How long a key that the issuer has withdrawn stays in use. */
  static final Duration FRESH_FOR = Duration.ofMinutes(5);

  /** How long after their fetch the keys serve if no newer ones can be had. */
  static final Duration USABLE_FOR = Duration.ofHours(6);

  static final Duration FETCH_PAUSE = Duration.ofSeconds(10);

  /** Any request may wait for this much of a fetch, since many clients often start together. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(KeyCache.class);

  interface Source {
    SigningKeys fetch(Deadline deadline) throws KeySetException;
  }

  private record Attempt(CountDownLatch end, Deadline grace) {}

  private record Fetched(SigningKeys keys, Countdown fresh, Countdown usable) {}

  private final String issuerUrl;
  private final Source source;
  private final EngineClock clock;
  private final Semaphore waiters;

  private volatile Optional<Fetched> fetched = Optional.empty();
  private volatile Optional<String> problem = Optional.empty();
  private volatile Countdown pause;

  /** Guarded by this. */
  private Attempt latest = new Attempt(new CountDownLatch(0), Deadline.after(Duration.ZERO));

  /**
   * Creates a cache in which a request needs a place among the waiters to wait beyond the {@link
   * #GRACE}.
   */
  KeyCache(String issuerUrl, Source source, EngineClock clock, Semaphore waiters) {
    this.issuerUrl = issuerUrl;
    this.source = source;
    this.clock = clock;
    this.waiters = waiters;
    pause = clock.after(Duration.ZERO);
  }

  /**
   * Returns whether the issuer signed a token. Fetches the keys if they are old or do not fit.
   *
   * @throws RefusedTokenException if only the issuer could tell, and it has not answered
   */
  boolean hasSigned(Token token, Deadline deadline) throws RefusedTokenException {
    if (fetched
        .filter(last -> !last.fresh().hasPassed() && token.isSignedBy(last.keys()))
        .isPresent()) {
      return true;
    }
    boolean answered = await(fetchIfDue(), deadline) && problem.isEmpty();
    if (fetched
        .filter(last -> !last.usable().hasPassed() && token.isSignedBy(last.keys()))
        .isPresent()) {
      return true;
    }
    if (!answered) {
      throw new RefusedTokenException(
          Reason.ISSUER_UNREACHABLE, "The keys of the token's issuer could not be fetched.");
    }
    return false;
  }

  /** Returns why the latest fetch failed, if it did. */
  Optional<String> problem() {
    return problem;
  }

  /** Uses another thread, so that the deadline of one request cannot fail the fetch for all. */
  private synchronized Attempt fetchIfDue() {
    if (latest.end().getCount() == 0 && pause.hasPassed()) {
      CountDownLatch end = new CountDownLatch(1);
      Threads.start("stillpoint-issuer-keys", () -> fetch(end));
      latest = new Attempt(end, Deadline.after(GRACE));
    }
    return latest;
  }

  private void fetch(CountDownLatch end) {
    try {
      SigningKeys keys = source.fetch(Deadline.after(FETCH_TIMEOUT));
      fetched = Optional.of(new Fetched(keys, clock.after(FRESH_FOR), clock.after(USABLE_FOR)));
      if (problem.isPresent()) {
        LOG.info("Fetched the keys of the issuer {} again", issuerUrl);
      }
      problem = Optional.empty();
    } catch (KeySetException | RuntimeException e) {
      String message =
          "Cannot fetch the keys of the issuer " + issuerUrl + ". " + Failures.message(e);
      if (problem.isEmpty()) {
        LOG.warn("{}", message);
      }
      problem = Optional.of(message);
    } finally {
      pause = clock.after(FETCH_PAUSE);
      end.countDown();
    }
  }

  /** Returns whether the fetch has ended. */
  private boolean await(Attempt attempt, Deadline deadline) {
    boolean permitted = waiters.tryAcquire();
    Deadline limit = permitted ? deadline : attempt.grace();
    try {
      return attempt
          .end()
          .await(Math.min(limit.remainingNanos(), deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      if (permitted) {
        waiters.release();
      }
    }
  }
}
