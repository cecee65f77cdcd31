package io.stillpoint.bench.workload;

import java.util.Locale;

/**
 * The measurements of one workload in one scenario.
 *
 * @param rate successful requests per second
 * @param failed the number of requests that did not succeed
 * @param cpuMicros the server's processor time per request, without that of a database server
 * @param residentMegabytes the server's resident memory after the run
 */
public record Figures(
    double rate,
    double p50Millis,
    double p99Millis,
    long failed,
    double cpuMicros,
    long residentMegabytes) {
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%,7.0f/s  p50 %6.2f ms  p99 %6.1f ms  %d failed  CPU %4.0f µs  %d MB resident",
        rate,
        p50Millis,
        p99Millis,
        failed,
        cpuMicros,
        residentMegabytes);
  }
}
