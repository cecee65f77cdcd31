package io.stillpoint.format.entry;

import io.stillpoint.api.storage.WriteId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Embeds a batch's timestamp in its write ID, so that every entry reveals when it was written
 * without a change to its value. Times are microseconds since the Unix epoch.
 *
 * <p>The high half of such an ID is a 24-bit tag and a 40-bit counter, and the low half is the
 * time.
 */
public final class WriteTimes {
  private static final long TAG = 0x74_69_6dL;
  private static final int COUNTER_BITS = 40;
  private static final long COUNTER_MASK = (1L << COUNTER_BITS) - 1;

  /** Enough until the year 2255. The remaining zero bits extend the tag. */
  private static final int TIME_BITS = 53;

  private WriteTimes() {}

  /** Returns a unique write ID that carries a time. */
  public static WriteId freshId(long time) {
    long counter = WriteId.fresh().low() & COUNTER_MASK;
    return new WriteId((TAG << COUNTER_BITS) | counter, time);
  }

  /** Returns the time in a write ID, or 0 if it carries none. */
  public static long timeOf(WriteId id) {
    return id.high() >>> COUNTER_BITS == TAG && id.low() >>> TIME_BITS == 0 ? id.low() : 0;
  }

  /**
   * Returns whether this process has generated an ID, with a time or without, after another one.
   */
  public static boolean isGeneratedSince(WriteId id, WriteId fresh) {
    long counter = timeOf(id) == 0 ? id.low() : id.high();
    // Another process's counter began at random, so it hardly falls between the two.
    return ((counter - fresh.low()) & COUNTER_MASK) < WriteId.fresh().low() - fresh.low();
  }

  public static long of(Instant instant) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, instant);
  }

  public static Instant toInstant(long time) {
    return Instant.EPOCH.plus(time, ChronoUnit.MICROS);
  }
}
