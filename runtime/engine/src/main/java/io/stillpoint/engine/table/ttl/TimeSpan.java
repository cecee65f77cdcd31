package io.stillpoint.engine.table.ttl;

/** The expiry times from one epoch second until just before another. */
record TimeSpan(long from, long to) {}
