package io.stillpoint.engine.warmup;

import java.util.Collection;

/** Tells whether clients can do without this server. Thread-safe. */
public interface PeerCoverage {
  /**
   * Returns whether another server is known to be ready, and to serve all these instances. Blocks.
   */
  boolean cover(Collection<String> instances);
}
