package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports who uses this server. Rates are averages over the last 10 to 20 seconds. The lists of
 * rates leave out what was idle, and begin with the busiest. Thread-safe, and never blocks.
 */
@ProviderType
public interface Usage {
  /**
   * The recent traffic of a table or an access key.
   *
   * @param name the table's or key's name
   * @param requestsPerSecond includes failed and throttled requests
   * @param readUnitsPerSecond consumed capacity; 0 for an access key, as are the write units
   * @param throttlesPerSecond refusals by a quota or by an overloaded instance
   * @param busySeconds the time that requests spent in the engine per second, which ranks the list
   */
  record Traffic(
      String account,
      String name,
      double requestsPerSecond,
      double readUnitsPerSecond,
      double writeUnitsPerSecond,
      double throttlesPerSecond,
      double busySeconds) {
    /** Adds the traffic of another server. */
    public Traffic plus(Traffic other) {
      return new Traffic(
          account,
          name,
          requestsPerSecond + other.requestsPerSecond,
          readUnitsPerSecond + other.readUnitsPerSecond,
          writeUnitsPerSecond + other.writeUnitsPerSecond,
          throttlesPerSecond + other.throttlesPerSecond,
          busySeconds + other.busySeconds);
    }
  }

  /**
   * A partition key's recent traffic, estimated from a sample.
   *
   * @param index the queried index, or empty
   * @param key the values in DynamoDB JSON. They are data: never put them in a log or a metric
   * @param accessesPerSecond items read or written and pages queried, including throttled ones
   */
  record HotKey(String account, String table, String index, String key, double accessesPerSecond) {}

  /**
   * The latencies of one series since it began.
   *
   * @param name as in {@link Metric}
   * @param buckets as in {@link RequestCounts}
   * @param seconds their sum
   */
  record Histogram(String name, Map<String, String> labels, List<Long> buckets, double seconds) {}

  List<Traffic> tables();

  /** Returns the traffic of access keys, which is empty without authentication. */
  List<Traffic> accessKeys();

  List<HotKey> partitionKeys();

  /** Returns the latencies of the tables and accounts that have metrics. */
  List<Histogram> latencies();
}
