package io.stillpoint.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Counts a server's sync system calls with strace, to show whether its writes are durable. */
public final class SyncCounter {
  private static final long ATTACH_TIMEOUT_SECONDS = 20;

  /** The writes to trace. */
  @FunctionalInterface
  public interface Writes {
    /** Sends one put and waits for the response. */
    void put(int number) throws IOException, InterruptedException;
  }

  private SyncCounter() {}

  /** Traces sequential puts and returns a report line with the number of syncs. */
  public static String countDuring(ServerProcess server, int puts, Writes writes)
      throws IOException, InterruptedException {
    Path trace = Files.createTempFile("stillpoint-bench-", ".strace");
    Process strace;
    try {
      strace =
          new ProcessBuilder(
                  "strace",
                  "-f",
                  "-qq",
                  "-e",
                  "trace=fsync,fdatasync,sync_file_range,msync",
                  "-o",
                  trace.toString(),
                  "-p",
                  Long.toString(server.pid()))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      Files.delete(trace);
      return "syncs not counted (install the Debian package strace)";
    }
    try {
      if (!awaitAttached(server.pid(), strace)) {
        return "syncs not counted (strace could not attach to the server)";
      }
      for (int i = 0; i < puts; i++) {
        writes.put(i);
      }
    } finally {
      // SIGTERM makes strace detach from the server.
      strace.toHandle().destroy();
      strace.waitFor();
    }
    long syncs;
    try (Stream<String> lines = Files.lines(trace)) {
      syncs = lines.filter(line -> line.contains("sync(") && !line.contains("resumed")).count();
    } finally {
      Files.delete(trace);
    }
    return syncs
        + " syncs in "
        + puts
        + " sequential puts (strace): "
        + (syncs >= puts ? "syncs before responding" : "does NOT sync before responding");
  }

  private static boolean awaitAttached(long pid, Process strace)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ATTACH_TIMEOUT_SECONDS);
    while (strace.isAlive() && System.nanoTime() < deadline) {
      if (isTraced(pid)) {
        return true;
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
    return false;
  }

  /** Returns whether strace has attached to every thread of the process. */
  private static boolean isTraced(long pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (Files.readString(thread.resolve("status")).contains("TracerPid:\t0\n")) {
            return false;
          }
        } catch (IOException e) {
          // The thread has exited.
        }
      }
    }
    return true;
  }
}
