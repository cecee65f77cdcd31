package io.stillpoint.support.drop;

import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.Gauge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link DropPoller} at one moment (DROP-9).
 *
 * @param active whether the poller is retrying a blocked drop at its short interval
 * @param passes the number of completed passes
 * @param lastPass when the latest pass ended; null before the first
 * @param nextPass when the next pass starts unless the poller is woken; null during a pass
 * @param wakes the number of wake-ups for each reason that has occurred
 * @param deferred the drops that the latest pass could not complete
 */
public record PollerState(
    boolean active,
    long passes,
    @Nullable Instant lastPass,
    @Nullable Instant nextPass,
    Map<WakeReason, Long> wakes,
    List<DeferredDrop> deferred) {
  /** Returns this state as gauges for the shell and the metrics endpoint. */
  public List<Gauge> gauges() {
    Instant now = Instant.now();
    List<Gauge> gauges = new ArrayList<>();
    gauges.add(new Gauge("deferred_drops", deferred.size(), "Tables with a deferred drop"));
    gauges.add(new Gauge("poller_active", active ? 1 : 0, "Drop poller active (1) or idle (0)"));
    gauges.add(new Gauge("poller_passes", passes, "Drop poller passes"));
    if (lastPass != null) {
      long age = Duration.between(lastPass, now).toMillis();
      gauges.add(new Gauge("poller_last_pass_age_ms", age, "Time since the last drop poller pass"));
    }
    if (nextPass != null) {
      long delay = Math.max(0, Duration.between(now, nextPass).toMillis());
      gauges.add(new Gauge("poller_next_pass_ms", delay, "Time until the next drop poller pass"));
    }
    wakes.forEach((reason, count) -> {
      String name = "poller_wakes_" + reason.name().toLowerCase(Locale.ROOT);
      gauges.add(new Gauge(name, count, "Drop poller wake-ups: " + reason.description));
    });
    return gauges;
  }
}
