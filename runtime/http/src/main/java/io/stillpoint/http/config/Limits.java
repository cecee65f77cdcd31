package io.stillpoint.http.config;

/** The endpoint's resource limits and timeouts. {@link HttpConfiguration} describes each one. */
public record Limits(
    int maxBodyBytes,
    int maxConnections,
    int maxPipelinedRequests,
    int maxQueuedRequests,
    long maxQueuedBytes,
    int headerTimeoutMillis,
    int bodyTimeoutMillis,
    int idleTimeoutMillis,
    int writeTimeoutMillis,
    int replyTimeoutMillis,
    int stopTimeoutMillis) {

  /** Returns the shortest connection timeout, which determines how often timeouts are checked. */
  public int shortestTimeoutMillis() {
    int reading = Math.min(headerTimeoutMillis, bodyTimeoutMillis);
    int responding = Math.min(writeTimeoutMillis, replyTimeoutMillis);
    return Math.min(idleTimeoutMillis, Math.min(reading, responding));
  }
}
