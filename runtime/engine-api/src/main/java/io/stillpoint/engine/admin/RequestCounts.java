package io.stillpoint.engine.admin;

import java.util.List;

/**
 * Counts the completed requests of one operation on one instance.
 *
 * @param operation the API name, or {@code Unknown} for any name that DynamoDB does not define
 * @param instance the instance of the request's first table, the home instance for other
 *     operations, or empty if the request failed before its table was located
 * @param buckets the number of requests in each of the {@link RequestStatistics#BUCKET_BOUNDS}; not
 *     cumulative
 * @param seconds the total latency, from the arrival of the complete body until the response is
 *     ready
 * @param errors the requests among these that failed
 */
public record RequestCounts(
    String operation,
    String instance,
    List<Long> buckets,
    double seconds,
    List<ErrorCount> errors) {
  public RequestCounts {
    buckets = List.copyOf(buckets);
    errors = List.copyOf(errors);
  }

  /** Returns the number of requests. */
  public long total() {
    return buckets.stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Counts the responses with one error.
   *
   * @param type the API name, such as {@code ValidationException}
   * @param status the HTTP status
   */
  public record ErrorCount(String type, int status, long count) {}
}
