// Derives rates and percentiles from successive readings of the server's cumulative request counts.

const HISTORY_MILLIS = 300_000;

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** Estimates a quantile by interpolating within its bucket, as Prometheus does. Null without requests. */
function quantile(fraction, buckets, bounds) {
  let rank = fraction * sum(buckets);
  if (rank === 0) return null;
  for (const [i, upper] of bounds.entries()) {
    const lower = bounds[i - 1] ?? 0;
    if (rank <= buckets[i]) return lower + ((upper - lower) * rank) / buckets[i];
    rank -= buckets[i];
  }
  return bounds.at(-1);
}

function totals(reading, filter) {
  const counts = reading.counts.filter(filter);
  const errors = counts.flatMap((series) => series.errors);
  return {
    buckets: [...reading.bounds, Infinity].map((_, i) => sum(counts.map((series) => series.buckets[i]))),
    clientErrors: sum(errors.filter((error) => error.status < 500).map((error) => error.count)),
    serverErrors: sum(errors.filter((error) => error.status >= 500).map((error) => error.count)),
  };
}

/** Returns per-second rates and latencies in seconds, or null if a restart has reset the counts. */
function between(earlier, later, filter = () => true) {
  const [from, to] = [totals(earlier, filter), totals(later, filter)];
  const buckets = to.buckets.map((count, i) => count - from.buckets[i]);
  const seconds = (later.epochMillis - earlier.epochMillis) / 1000;
  if (seconds <= 0 || buckets.some((count) => count < 0)) return null;
  return {
    requests: sum(buckets) / seconds,
    clientErrors: (to.clientErrors - from.clientErrors) / seconds,
    serverErrors: (to.serverErrors - from.serverErrors) / seconds,
    p50: quantile(0.5, buckets, later.bounds),
    p99: quantile(0.99, buckets, later.bounds),
    total: sum(to.buckets),
  };
}

export class Traffic {
  /** One chart point per reading. A point without values is a gap. */
  points = [];

  /** The readings of about the last ten seconds. */
  #recent = [];

  add(reading) {
    const previous = this.#recent.at(-1);
    const now = reading.epochMillis;
    if (previous?.epochMillis === now) return;
    const values = previous && between(previous, reading);
    const kept = this.points.filter((point) => point.millis < now && point.millis > now - HISTORY_MILLIS);
    this.points = [...kept, { millis: now, ...values }];
    this.#recent = [...(values ? this.#recent.slice(-10) : []), reading];
  }

  /** Starts a gap, because a reading failed. */
  interrupt() {
    this.#recent = [];
  }

  /**
   * Summarizes the recent requests that match a filter. Returns an empty object until there are two readings.
   * @returns {Partial<NonNullable<ReturnType<typeof between>>>}
   */
  recent(filter) {
    return (this.#recent.length > 1 && between(this.#recent[0], this.#recent.at(-1), filter)) || {};
  }
}
