package io.stillpoint.api.backend;

/**
 * Whether two instances may use a database at the same time, for example during a bundle update.
 */
public enum UpdateMode {
  /** The old instance must close before the new one opens. Typical of embedded databases. */
  EXCLUSIVE,
  /** Several instances may be connected, including those of other servers. */
  OVERLAPPING
}
