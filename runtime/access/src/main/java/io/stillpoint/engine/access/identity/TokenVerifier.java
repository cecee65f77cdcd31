package io.stillpoint.engine.access.identity;

import static io.stillpoint.engine.access.identity.RefusedTokenException.invalid;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.jwks.KeyEndpoint;
import io.stillpoint.engine.access.jwks.KeySetException;
import io.stillpoint.engine.access.jwks.SigningKeys;
import io.stillpoint.engine.access.role.Issuer;
import io.stillpoint.engine.time.EngineClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Component;

/**
 * Checks a token's issuer, then its signature, then its claims. This class names no type of the
 * JOSE library, so that a server loads the library only when it gets a token.
 */
@Component(service = {WebIdentities.class, TokenVerifier.class})
public final class TokenVerifier implements WebIdentities {
  /** Half of the threads that STS has for tokens, so that silent issuers do not stop the others. */
  private static final int MAX_WAITERS = 2;

  private final EngineClock clock;
  private final Semaphore waiters = new Semaphore(MAX_WAITERS);

  /** The key is the whole declaration, so an issuer that is declared anew inherits no keys. */
  private final Map<Issuer, KeyCache> caches = new ConcurrentHashMap<>();

  public TokenVerifier() {
    this(new EngineClock());
  }

  public TokenVerifier(EngineClock clock) {
    this.clock = clock;
  }

  @Override
  public Result verify(String text, List<Issuer> issuers, Deadline deadline) {
    try {
      Token token = new Token(text);
      Issuer issuer =
          issuers.stream()
              .filter(token::names)
              .findFirst()
              .orElseThrow(() -> invalid("The token's issuer is not declared for this account."));
      if (!hasSigned(issuer, token, deadline)) {
        throw invalid("The token's signature matches no key of its issuer.");
      }
      return token.checkClaims(issuer, clock.instant());
    } catch (RefusedTokenException e) {
      return e.refusal();
    } catch (KeySetException e) {
      return new Refused(Reason.INVALID, "The token's issuer is declared with unusable keys.");
    }
  }

  private boolean hasSigned(Issuer issuer, Token token, Deadline deadline)
      throws KeySetException, RefusedTokenException {
    return issuer.keys() instanceof Issuer.StoredKeys stored
        ? token.isSignedBy(SigningKeys.parse(stored.jwks()))
        : cache(issuer, (Issuer.FetchedKeys) issuer.keys()).hasSigned(token, deadline);
  }

  private KeyCache cache(Issuer issuer, Issuer.FetchedKeys keys) throws KeySetException {
    KeyCache known = caches.get(issuer);
    if (known != null) {
      return known;
    }
    KeyEndpoint endpoint = new KeyEndpoint(issuer.url(), keys.jwksUrl(), keys.certificates());
    return caches.computeIfAbsent(
        issuer, _ -> new KeyCache(issuer.url(), endpoint::fetch, clock, waiters));
  }

  /** Drops the keys and the problems of issuers that were removed. */
  void forget(Predicate<Issuer> removed) {
    caches.keySet().removeIf(removed);
  }

  /** Returns a message for each issuer whose latest fetch failed. */
  List<String> problems() {
    return caches.values().stream().flatMap(cache -> cache.problem().stream()).sorted().toList();
  }
}
