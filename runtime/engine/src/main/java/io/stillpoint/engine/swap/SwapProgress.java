package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The checkpoint and statistics of a swap job, stored as the job's progress. Not thread-safe; other
 * threads read an immutable {@link View}.
 */
public final class SwapProgress {
  SwapPhase phase = SwapPhase.PENDING;

  /** Whether the initial load has completed. */
  boolean loaded;

  /** Number of entries that the initial load has copied. */
  long entries;

  /** Total size of the copied values. */
  long bytes;

  /** Approximate number of entries in the source, or 0 if unknown. */
  long total;

  /** Number of entries processed in the current phase. */
  private long phaseDone;

  private long phaseTotal;
  private long phaseMillis;

  /** When this job owner entered the current phase. Not stored. */
  private long phaseStartNanos = System.nanoTime();

  /** Number of dirty keys replicated. */
  long replicated;

  /** Number of completed catch-up passes. */
  long passes;

  /** Number of dirty keys that the latest pass found. */
  long dirty;

  /** Number of consecutive write pauses made to throttle writers. */
  int throttlePauses;

  /** Total number of write pauses. */
  long pauses;

  /** Duration of the last write pause. */
  long pauseMillis;

  /** Why the swap is waiting, or empty. */
  String waitReason = "";

  /** Enters a phase, resetting the phase counters if it differs from the current one. */
  void enter(SwapPhase next) {
    if (phase != next) {
      phase = next;
      phaseStartNanos = System.nanoTime();
      phaseDone = 0;
      phaseTotal = 0;
      phaseMillis = 0;
    }
  }

  /** Records the entries processed in this phase. An estimated total of 0 means unknown. */
  void updatePhase(long entries, long estimatedTotal) {
    phaseDone = entries;
    phaseTotal = estimatedTotal;
    phaseMillis = Duration.ofNanos(System.nanoTime() - phaseStartNanos).toMillis();
  }

  /** Returns what is delaying the swap, or empty. */
  String problem() {
    return waitReason.isEmpty() && throttlePauses > 0
        ? "The table is written to faster than changes can be replicated. Writes are "
            + "paused for up to 250 ms at a time until the target catches up."
        : waitReason;
  }

  /** An immutable copy of the values that operators see. The fields above define them. */
  public record View(
      SwapPhase phase,
      long phaseDone,
      long phaseTotal,
      long phaseMillis,
      long entries,
      long bytes,
      long replicated,
      long dirty,
      long pauses,
      long pauseMillis,
      String problem) {}

  View view() {
    return new View(
        phase,
        phaseDone,
        phaseTotal,
        phaseMillis,
        entries,
        bytes,
        replicated,
        dirty,
        pauses,
        pauseMillis,
        problem());
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("doing", AttributeValue.s(phase.storedName));
    item.put("loaded", AttributeValue.bool(loaded));
    item.put("entries", AttributeValue.n(entries));
    item.put("bytes", AttributeValue.n(bytes));
    item.put("total", AttributeValue.n(total));
    item.put("done", AttributeValue.n(phaseDone));
    item.put("of", AttributeValue.n(phaseTotal));
    item.put("millis", AttributeValue.n(phaseMillis));
    item.put("carried", AttributeValue.n(replicated));
    item.put("rounds", AttributeValue.n(passes));
    item.put("dirty", AttributeValue.n(dirty));
    item.put("turns", AttributeValue.n(throttlePauses));
    item.put("pauses", AttributeValue.n(pauses));
    item.put("pauseMillis", AttributeValue.n(pauseMillis));
    item.put("waits", AttributeValue.s(waitReason));
    return CanonicalJson.encode(item);
  }

  /** Decodes stored progress. An empty value stands for a new job. */
  static SwapProgress decode(Bytes progress) {
    SwapProgress decoded = new SwapProgress();
    if (progress.isEmpty()) {
      return decoded;
    }
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(progress);
    decoded.phase = SwapPhase.decode(((AttributeValue.S) item.get("doing")).value());
    decoded.loaded = ((AttributeValue.Bool) item.get("loaded")).value();
    decoded.entries = number(item, "entries");
    decoded.bytes = number(item, "bytes");
    decoded.total = number(item, "total");
    decoded.phaseDone = number(item, "done");
    decoded.phaseTotal = number(item, "of");
    decoded.phaseMillis = number(item, "millis");
    decoded.replicated = number(item, "carried");
    decoded.passes = number(item, "rounds");
    decoded.dirty = number(item, "dirty");
    decoded.pauses = number(item, "pauses");
    decoded.pauseMillis = number(item, "pauseMillis");
    // Earlier versions did not store these two attributes.
    decoded.throttlePauses = item.containsKey("turns") ? (int) number(item, "turns") : 0;
    decoded.waitReason = item.get("waits") instanceof AttributeValue.S s ? s.value() : "";
    return decoded;
  }

  private static long number(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.N) item.get(name)).value().longValueExact();
  }
}
