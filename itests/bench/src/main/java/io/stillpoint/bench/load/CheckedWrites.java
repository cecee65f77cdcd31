package io.stillpoint.bench.load;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Puts whose outcome is known, so that a table can be compared with them. Three in four replace one
 * of the sender's lasting items, and the fourth adds an item that expires. A put's version is its
 * number in the load.
 */
public final class CheckedWrites implements Load.Request {
  private static final int KEYS_PER_CLIENT = 101;
  private static final int FIRST_EXPIRING_KEY = ProductionTable.ownKey(0, KEYS_PER_CLIENT);
  private static final Pattern ITEM = Pattern.compile("\\{(\"\\w+\":\\{\"[SN]\":\"[^\"]*\"},?)+}");

  private final ProductionTable table;
  private final Duration lifetime;
  private final AtomicLong failedAttempts = new AtomicLong();

  // What was acknowledged, guarded by this.
  private final Map<Integer, String> lastingItems = new HashMap<>();
  private final BitSet versions = new BitSet();
  private final BitSet expiringVersions = new BitSet();

  public CheckedWrites(ProductionTable table, Duration lifetime) {
    this.table = table;
    this.lifetime = lifetime;
  }

  @Override
  public int send(RawConnection connection, int client, long number) throws IOException {
    int version = Math.toIntExact(number);
    boolean expires = version % 4 == 0;
    int key =
        expires
            ? FIRST_EXPIRING_KEY + version / 4
            : ProductionTable.ownKey(client, version % KEYS_PER_CLIENT);
    String item =
        expires
            ? ProductionTable.item(key, version, Instant.now().plus(lifetime))
            : ProductionTable.item(key, version);
    // A failed put may have been applied. Repeating it settles the outcome.
    if (!Wait.until(
        Deadline.after(Duration.ofMinutes(1)),
        Duration.ofMillis(100),
        () -> tryPut(connection, item))) {
      throw new IOException("A put has failed for a minute");
    }
    synchronized (this) {
      versions.set(version);
      if (expires) {
        expiringVersions.set(version);
      } else {
        lastingItems.put(key, item);
      }
    }
    return 1;
  }

  private boolean tryPut(RawConnection connection, String item) {
    try {
      connection.call("PutItem", table.putRequest(item));
      return true;
    } catch (IOException e) {
      failedAttempts.incrementAndGet();
      return false;
    }
  }

  public long failedAttempts() {
    return failedAttempts.get();
  }

  public synchronized int lastingItemCount() {
    return lastingItems.size();
  }

  /**
   * Returns whether a Scan's pages hold the last version of each lasting item once, and nothing
   * else.
   */
  public synchronized boolean matchesScan(List<String> pages) {
    List<String> found =
        pages.stream()
            .flatMap(page -> ITEM.matcher(page).results())
            .map(MatchResult::group)
            .filter(itemOrKey -> itemOrKey.contains("\"data\""))
            .sorted()
            .toList();
    return found.equals(lastingItems.values().stream().sorted().toList());
  }

  /** Returns whether exactly these puts and their expiries were delivered. */
  public synchronized boolean matchesDeliveries(Deliveries deliveries) {
    return deliveries.written().equals(versions) && deliveries.removed().equals(expiringVersions);
  }
}
