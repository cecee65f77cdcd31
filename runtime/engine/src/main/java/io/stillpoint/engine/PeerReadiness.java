package io.stillpoint.engine;

/** Compares this server with the others of its deployment. Thread-safe, and never blocks. */
public interface PeerReadiness {
  /** Returns false while another server would serve clients better. */
  boolean isReady();
}
