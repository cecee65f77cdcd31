package io.stillpoint.protocol.model;

/** A table's storage class. Stillpoint stores and reports the class, but it has no effect. */
public enum TableClass {
  STANDARD,
  STANDARD_INFREQUENT_ACCESS
}
