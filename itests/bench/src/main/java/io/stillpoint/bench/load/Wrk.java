package io.stillpoint.bench.load;

import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Contender.Measurement;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates HTTP load with the wrk program: one thread, 32 connections, and wrk/dynamodb.lua.
 *
 * @param operation put, indexed (a put with two index keys), update, get, select, query, or mixed
 *     (alternating puts and gets); or {@code @FILE} for prepared HTTP requests, each followed by a
 *     form feed
 * @param partitions the number of partitions from which keys are drawn at random
 */
public record Wrk(URI endpoint, String operation, int partitions) {
  private static final Pattern RESULT =
      Pattern.compile(
          "RESULT requests=(\\d+) micros=(\\d+) bytes=(\\d+) failed=(\\d+) p50=(\\d+) p99=(\\d+)"
              + " max=(\\d+)");

  private static final Path SCRIPT =
      Path.of(System.getProperty("stillpoint.root", "")).resolve("itests/bench/wrk/dynamodb.lua");

  /**
   * The statistics of a run in which every request succeeded.
   *
   * @param meanBytes the mean response size, including headers
   */
  public record Result(
      double perSecond, double meanBytes, double medianMillis, double p99Millis, double maxMillis) {
    public Measurement throughput() {
      return new Measurement(perSecond, toString());
    }

    public Measurement tailLatency() {
      return new Measurement(p99Millis, toString());
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%,.0f/s, median %.1f ms, p99 %.1f ms", perSecond, medianMillis, p99Millis);
    }
  }

  /**
   * Returns a contender that measures throughput.
   *
   * @param minBytes the size of a complete response; a smaller mean size fails the run
   */
  public Contender contender(String name, int minBytes, Duration warmUp, Duration runTime) {
    return Contender.timed(
        name,
        warmUp,
        runTime,
        time -> {
          Result result = run(time);
          if (result.meanBytes() < minBytes) {
            throw new IOException(
                "%s returned incomplete %s responses: %.0f bytes on average, expected %d"
                    .formatted(name, operation, result.meanBytes(), minBytes));
          }
          return result.throughput();
        });
  }

  /**
   * Sends requests for the given time.
   *
   * @throws IOException if wrk or any request fails
   */
  public Result run(Duration time) throws IOException, InterruptedException {
    List<String> command =
        List.of(
            "wrk",
            "-t1",
            "-c32",
            "-d" + time.toSeconds() + "s",
            "--timeout",
            "10s",
            "-s",
            SCRIPT.toString(),
            endpoint.toString(),
            "--",
            operation,
            Integer.toString(partitions));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int status = process.waitFor();
    Matcher result = RESULT.matcher(output);
    if (status != 0 || !result.find()) {
      throw new IOException("wrk exited with status " + status + ": " + output);
    }
    long requests = Long.parseLong(result.group(1));
    long failed = Long.parseLong(result.group(4));
    if (failed > 0 || requests == 0) {
      throw new IOException(failed + " of " + requests + " requests failed: " + output);
    }
    return new Result(
        requests * 1e6 / Long.parseLong(result.group(2)),
        Double.parseDouble(result.group(3)) / requests,
        Long.parseLong(result.group(5)) / 1e3,
        Long.parseLong(result.group(6)) / 1e3,
        Long.parseLong(result.group(7)) / 1e3);
  }
}
