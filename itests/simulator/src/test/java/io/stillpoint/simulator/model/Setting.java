package io.stillpoint.simulator.model;

/** What can be turned on and off for a table. */
public enum Setting {
  INDEX,
  TTL,
  STREAM,
  RECOVERY,
  POLICY
}
