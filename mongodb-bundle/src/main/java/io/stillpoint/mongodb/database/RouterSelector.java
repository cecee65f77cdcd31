package io.stillpoint.mongodb.database;

import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerDescription;
import com.mongodb.selector.ServerSelector;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Sends the commands of a transaction or cursor to one router, because no other router knows it.
 * The driver does that only for its own transaction and cursor APIs. It selects a server on the
 * thread that runs the command. Thread-safe.
 *
 * <p>If the router fails, another takes over. That one rejects further statements with
 * NoSuchTransaction, but can find out the outcome of a commit.
 */
final class RouterSelector implements ServerSelector {
  private static final ThreadLocal<AtomicReference<ServerAddress>> PINNED = new ThreadLocal<>();

  /** Runs work whose commands all go to one router. Calls may be nested. */
  <T> T pin(Supplier<T> work) {
    if (PINNED.get() != null) {
      return work.get();
    }
    PINNED.set(new AtomicReference<>());
    try {
      return work.get();
    } finally {
      PINNED.remove();
    }
  }

  @Override
  public List<ServerDescription> select(ClusterDescription cluster) {
    AtomicReference<ServerAddress> router = PINNED.get();
    List<ServerDescription> available = cluster.getServerDescriptions();
    if (router == null || cluster.getType() != ClusterType.SHARDED || available.isEmpty()) {
      return available;
    }
    ServerDescription chosen =
        available.stream()
            .filter(server -> server.getAddress().equals(router.get()))
            .findFirst()
            .orElseGet(() -> anyNearby(cluster));
    router.set(chosen.getAddress());
    return List.of(chosen);
  }

  /** Chooses as the driver would, within {@code localThresholdMS} of the nearest router. */
  private static ServerDescription anyNearby(ClusterDescription cluster) {
    List<ServerDescription> available = cluster.getServerDescriptions();
    long limit =
        available.stream().mapToLong(ServerDescription::getRoundTripTimeNanos).min().orElseThrow()
            + cluster.getClusterSettings().getLocalThreshold(TimeUnit.NANOSECONDS);
    List<ServerDescription> nearby =
        available.stream().filter(server -> server.getRoundTripTimeNanos() <= limit).toList();
    return nearby.get(ThreadLocalRandom.current().nextInt(nearby.size()));
  }
}
