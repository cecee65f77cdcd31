package io.stillpoint.engine.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Reports the requests that the engine has completed since it started (OPS-7). Thread-safe. */
@ProviderType
public interface RequestStatistics {
  /**
   * The inclusive upper bounds of the latency buckets in seconds, ascending. A final bucket has no
   * bound.
   */
  List<Double> BUCKET_BOUNDS =
      List.of(
          0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0,
          2.5, 5.0, 10.0);

  /**
   * Returns one element for each combination of operation and instance that has occurred. Does not
   * block.
   */
  List<RequestCounts> counts();

  /**
   * A request of a client.
   *
   * @param error its type and message, which may quote values and so must not be logged
   */
  record Recent(
      Instant time,
      String operation,
      List<String> tables,
      Duration duration,
      Optional<String> error) {}

  /** Returns the latest requests, newest first. Empty without {@code --dev}. Does not block. */
  List<Recent> recent();

  /** Returns the requests by table, account and key. */
  Usage usage();

  /**
   * Returns a message for each table whose requests keep failing although its instance reports no
   * problem (HA-2). A long list is abridged. Does not block.
   */
  List<String> describeFailingTables();
}
