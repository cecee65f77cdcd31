package io.stillpoint.protocol.model;

/**
 * A table's billing mode. Stillpoint stores and reports the mode but never throttles by capacity.
 */
public enum BillingMode {
  PROVISIONED,
  PAY_PER_REQUEST
}
