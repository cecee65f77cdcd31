package io.stillpoint.protocol.model;

/** Selects the attributes that a Query or Scan returns (API Reference, Select). */
public enum Select {
  ALL_ATTRIBUTES,
  ALL_PROJECTED_ATTRIBUTES,
  SPECIFIC_ATTRIBUTES,
  COUNT
}
