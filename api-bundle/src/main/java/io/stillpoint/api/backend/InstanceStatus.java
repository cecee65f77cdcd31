package io.stillpoint.api.backend;

/** The availability of a backend instance. */
public enum InstanceStatus {
  /** Not connected to the database yet. Calls fail with a transient error. */
  CONNECTING,
  /** Ready for calls. */
  SERVING,
  /** Unavailable until an operator fixes the configuration or the database. */
  FAILED
}
