package io.stillpoint.bench.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the live heap of another JVM with jcmd. */
public final class HeapProbe {
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
  private static final int MAX_ATTEMPTS = 10;

  private HeapProbe() {}

  /**
   * Returns the size of all reachable objects. The class histogram collects garbage and counts in
   * one pause; two separate commands would also count the garbage created between them.
   */
  public static long liveBytes(long pid) {
    String histogram = histogramAfterCollection(pid);
    Matcher total = TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IllegalStateException("The class histogram of process " + pid + " has no total");
    }
    return Long.parseLong(total.group(1));
  }

  /** The JVM silently skips the collection while native code, such as zlib, holds an array. */
  private static String histogramAfterCollection(long pid) {
    String before = fullCollections(pid);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      String histogram = jcmd(pid, "GC.class_histogram");
      if (!fullCollections(pid).equals(before)) {
        return histogram;
      }
    }
    throw new IllegalStateException("Process " + pid + " does not collect its garbage");
  }

  private static String fullCollections(long pid) {
    return jcmd(pid, "PerfCounter.print")
        .lines()
        .filter(counter -> counter.startsWith("sun.gc.collector.1.invocations="))
        .findFirst()
        .orElseThrow();
  }

  private static String jcmd(long pid, String command) {
    try {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                  Long.toString(pid),
                  command)
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IOException("jcmd " + command + ": " + output);
      }
      return output;
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("Cannot inspect process " + pid + ": " + e, e);
    }
  }
}
