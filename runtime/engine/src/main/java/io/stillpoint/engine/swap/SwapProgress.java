package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.Pace;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How far a swap has come: what the next owner goes on from, and what operators see. Not
 * thread-safe; {@link #copy} gives others one of their own.
 */
final class SwapProgress {
  /** What is being done, in a word. */
  String doing = "BEGINNING";

  /** Whether all of a snapshot is in the copy. */
  boolean loaded;

  /** Entries that were loaded. */
  long entries;

  /** Their bytes. */
  long bytes;

  /** Entries that a snapshot of the source has, about; 0 while nobody knows. */
  long total;

  /** Entries that are done of what is being done, of how many, and for how long. */
  private long done;

  private long of;
  private long millis;

  /** When this owner began it. */
  private long since = System.nanoTime();

  /** Dirty keys that were carried over. */
  long carried;

  /** Passes over the dirty keys. */
  long rounds;

  /** Dirty keys that were left at the last look. */
  long dirty;

  /** Pauses in a row that take turns with writers, since those are too fast. */
  int turns;

  /** Pauses that were begun. */
  long pauses;

  /** How long the last one took. */
  long pauseMillis;

  /** What it waits for, in a sentence; empty if it does not. */
  String waits = "";

  /** Another thing is being done, unless it is the same one. */
  void begin(String what) {
    if (!doing.equals(what)) {
      doing = what;
      since = System.nanoTime();
      done = 0;
      of = 0;
      millis = 0;
    }
  }

  /**
   * How far it is.
   *
   * @param all about how many entries there are; 0 if nobody knows
   */
  void reached(long entries, long all) {
    done = entries;
    of = all;
    millis = Duration.ofNanos(System.nanoTime() - since).toMillis();
  }

  Pace pace() {
    return new Pace(done, of, Duration.ofMillis(millis));
  }

  /** What keeps it, in a sentence; empty if nothing does. */
  String problem() {
    return waits.isEmpty() && turns > 0
        ? "The table is written to faster than changes can be carried over, so its writes wait for"
            + " moments of up to 250 ms until few are left."
        : waits;
  }

  SwapProgress copy() {
    return decode(encode());
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("doing", AttributeValue.s(doing));
    item.put("loaded", AttributeValue.bool(loaded));
    item.put("entries", AttributeValue.n(entries));
    item.put("bytes", AttributeValue.n(bytes));
    item.put("total", AttributeValue.n(total));
    item.put("done", AttributeValue.n(done));
    item.put("of", AttributeValue.n(of));
    item.put("millis", AttributeValue.n(millis));
    item.put("carried", AttributeValue.n(carried));
    item.put("rounds", AttributeValue.n(rounds));
    item.put("dirty", AttributeValue.n(dirty));
    item.put("turns", AttributeValue.n(turns));
    item.put("pauses", AttributeValue.n(pauses));
    item.put("pauseMillis", AttributeValue.n(pauseMillis));
    item.put("waits", AttributeValue.s(waits));
    return CanonicalJson.encode(item);
  }

  /** Of nothing at the beginning. */
  static SwapProgress decode(Bytes progress) {
    SwapProgress read = new SwapProgress();
    if (progress.isEmpty()) {
      return read;
    }
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(progress);
    read.doing = ((AttributeValue.S) item.get("doing")).value();
    read.loaded = ((AttributeValue.Bool) item.get("loaded")).value();
    read.entries = number(item, "entries");
    read.bytes = number(item, "bytes");
    read.total = number(item, "total");
    read.done = number(item, "done");
    read.of = number(item, "of");
    read.millis = number(item, "millis");
    read.carried = number(item, "carried");
    read.rounds = number(item, "rounds");
    read.dirty = number(item, "dirty");
    read.pauses = number(item, "pauses");
    read.pauseMillis = number(item, "pauseMillis");
    // Earlier versions took no turns, and did not wait.
    read.turns = item.containsKey("turns") ? (int) number(item, "turns") : 0;
    read.waits = item.get("waits") instanceof AttributeValue.S s ? s.value() : "";
    return read;
  }

  private static long number(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.N) item.get(name)).value().longValueExact();
  }
}
