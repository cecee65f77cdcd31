package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.Layout;
import java.time.Duration;
import java.time.Instant;

/**
 * A base copy, with the log from before the copy started until the next copy starts.
 *
 * @param started when the copy started, in epoch milliseconds
 * @param ready a time after every write that the copy may contain, or {@link Instant#MAX} while
 *     copying
 */
record Cycle(long started, Instant ready, FileChain base, FileChain log) {
  private static final Duration INTERVAL = Duration.ofDays(1);

  /** A log beyond this length gets a new base early, once it is also longer than its base. */
  private static final long LONG_LOG = 10_000_000;

  static final Layout<Cycle> LAYOUT =
      fields -> {
        long started = fields.required("started", LONG, Cycle::started);
        return new Cycle(
            started,
            fields.required("ready", ISO_TIME, Cycle::ready),
            fields.required("base", objectOf(FileChain.layout(started + "/base/")), Cycle::base),
            fields.required("log", objectOf(FileChain.layout(started + "/log/")), Cycle::log));
      };

  static Cycle start(Instant now) {
    long started = now.toEpochMilli();
    return new Cycle(
        started,
        Instant.MAX,
        new FileChain(started + "/base/", "", 0),
        new FileChain(started + "/log/", "", 0));
  }

  /** Starts the next cycle. Its folder sorts after this one's, even if a clock was wrong. */
  Cycle successor(Instant now) {
    return start(Instant.ofEpochMilli(Math.max(now.toEpochMilli(), started + 1)));
  }

  boolean isCopying() {
    return ready.equals(Instant.MAX);
  }

  /** Returns whether a new base is due. An unchanged table needs none. */
  boolean needsSuccessor(Instant now) {
    boolean old = now.toEpochMilli() - started >= INTERVAL.toMillis();
    return now.isAfter(ready) && log.versions() > (old ? 0 : Math.max(LONG_LOG, base.versions()));
  }
}
