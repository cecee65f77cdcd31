package io.stillpoint.launcher;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * How long a server drains. The default depends on the endpoint's address, which can change while
 * the server runs.
 */
record DrainTime(Duration onLoopback, Duration onNetwork) {
  static final DrainTime NONE = always(Duration.ZERO);

  /** Leaves time to stop within the ten seconds that {@code docker stop} allows. */
  private static final Duration DEFAULT = Duration.ofSeconds(5);

  private static final Pattern LOOPBACK = Pattern.compile("https?://(127\\.|\\[::1]).*");

  /** Without {@code --drain}, only a server that is likely to have a load balancer drains. */
  static DrainTime of(Invocation invocation) {
    if (invocation.drain().isPresent()) {
      return always(invocation.drain().get());
    } else if (invocation.deployment().database().isPresent()) {
      return always(DEFAULT);
    }
    return invocation.inMemory() || invocation.dev() || invocation.noAuth()
        ? NONE
        : new DrainTime(Duration.ZERO, DEFAULT);
  }

  private static DrainTime always(Duration time) {
    return new DrainTime(time, time);
  }

  /** Returns the time for an endpoint such as {@code http://127.0.0.1:8000}. */
  Duration at(String address) {
    return LOOPBACK.matcher(address).matches() ? onLoopback : onNetwork;
  }
}
