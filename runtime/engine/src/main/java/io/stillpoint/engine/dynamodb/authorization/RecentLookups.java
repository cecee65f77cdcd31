package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers whose definitions were read within the last second. Thread-safe.
 *
 * <p>Suppose that a key may not read {@code Orders}, and the cached definition has no resource
 * policy. Another server may just have attached one that allows the request. A denied request
 * reaches no backend that would reveal this, so it must look the table up, but not every time.
 */
final class RecentLookups {
  private static final Duration VALIDITY = Duration.ofSeconds(1);
  private static final int MAX_TABLES = 4_096;

  private record Name(String account, String table) {}

  private final Map<Name, Instant> times = new ConcurrentHashMap<>();

  void add(GlobalContext request, TableRef table) {
    if (times.size() >= MAX_TABLES) {
      times.clear();
    }
    times.put(new Name(request.caller().account(), table.name()), request.now());
  }

  boolean contains(GlobalContext request, TableRef table) {
    Instant time = times.get(new Name(request.caller().account(), table.name()));
    return time != null && Duration.between(time, request.now()).abs().compareTo(VALIDITY) < 0;
  }
}
