package io.stillpoint.format.table;

/**
 * Provisioned capacity, which is stored and reported but not enforced. Zero for on-demand tables.
 */
public record Throughput(long readCapacityUnits, long writeCapacityUnits) {
  public static final Throughput NONE = new Throughput(0, 0);
}
