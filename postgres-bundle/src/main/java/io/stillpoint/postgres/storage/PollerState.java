package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.TableId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the {@link Reclaimer} of an instance does, at one moment.
 *
 * @param active whether it waits for somebody to let go; else it only looks now and then
 * @param passes how often it has looked
 * @param lastPass when it last did; null if it has not yet
 * @param nextPass when it looks again at the latest; null while it looks
 * @param attempts how many tables' drops it has considered, held ones included
 * @param wakes what made it look, and how often
 * @param deferred what it could not drop when it last looked
 */
public record PollerState(
    boolean active,
    long passes,
    Instant lastPass,
    Instant nextPass,
    long attempts,
    Map<Wake, Long> wakes,
    List<Deferred> deferred) {
  /**
   * A table whose relations are still there.
   *
   * @param holders whoever has one of them; empty if something else is in the way
   */
  public record Deferred(TableId table, List<Holder> holders) {}

  /** The same in numbers, for operators. */
  List<Gauge> numbers() {
    Instant now = Instant.now();
    List<Gauge> numbers = new ArrayList<>();
    numbers.add(
        new Gauge(
            "deferred_drops",
            deferred.size(),
            "tables with relations that somebody keeps from being dropped"));
    numbers.add(
        new Gauge(
            "poller_active", active ? 1 : 0, "1 while it looks each second whether they let go"));
    numbers.add(new Gauge("poller_passes", passes, "how often it has looked"));
    if (lastPass != null) {
      numbers.add(
          new Gauge(
              "poller_last_pass_age_ms",
              Duration.between(lastPass, now).toMillis(),
              "since it last looked"));
    }
    if (nextPass != null) {
      numbers.add(
          new Gauge(
              "poller_next_pass_ms",
              Math.max(0, Duration.between(now, nextPass).toMillis()),
              "until it looks again at the latest"));
    }
    wakes.forEach(
        (why, times) ->
            numbers.add(
                new Gauge(
                    "poller_wakes_" + why.name().toLowerCase(Locale.ROOT),
                    times,
                    "how often that made it look")));
    return numbers;
  }
}
