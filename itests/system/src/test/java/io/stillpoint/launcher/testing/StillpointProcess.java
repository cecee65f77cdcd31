package io.stillpoint.launcher.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** A bin/stillpoint process and its captured output. */
public final class StillpointProcess {
  private static final long TIMEOUT_SECONDS = 60;

  private final Process process;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final List<String> out = new ArrayList<>();
  private final List<String> err = new ArrayList<>();
  private int openStreams = 2;

  private StillpointProcess(Process process) {
    this.process = process;
    read(process.getInputStream(), out, "out");
    read(process.getErrorStream(), err, "err");
  }

  /** Starts a program in a folder. */
  public static StillpointProcess start(
      Path folder, Map<String, String> environment, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    // Do not pass the build's coverage or debugging options to the child.
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder.environment().putAll(environment);
    return new StillpointProcess(builder.start());
  }

  private void read(InputStream stream, List<String> lines, String name) {
    Thread reader =
        new Thread(
            () -> {
              try (BufferedReader text =
                  new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                  String read = line;
                  change(() -> lines.add(read));
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              } finally {
                change(() -> openStreams--);
              }
            },
            "stillpoint-" + name);
    reader.setDaemon(true);
    reader.start();
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a line of standard output that contains a text, and returns it. */
  public String awaitLine(String part) throws InterruptedException {
    return awaitLines(part, 1);
  }

  /** Waits for {@code count} lines of standard output that contain a text, and returns the last. */
  public String awaitLines(String part, int count) throws InterruptedException {
    return await(out, part, count);
  }

  /** Waits for a line of standard error that contains a text, and returns it. */
  public String awaitError(String part) throws InterruptedException {
    return await(err, part, 1);
  }

  private String await(List<String> lines, String part, int count) throws InterruptedException {
    long remaining = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    lock.lock();
    try {
      while (true) {
        int seen = 0;
        for (String line : lines) {
          if (line.contains(part) && ++seen == count) {
            return line;
          }
        }
        if (openStreams == 0 || remaining <= 0) {
          throw new AssertionError(
              "did not see occurrence " + count + " of '" + part + "'; " + transcript());
        }
        remaining = changed.awaitNanos(remaining);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the process to exit and returns its status. */
  public int awaitExit() throws InterruptedException {
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the process did not exit; " + transcript());
    }
    long remaining = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    lock.lock();
    try {
      while (openStreams > 0 && remaining > 0) {
        remaining = changed.awaitNanos(remaining);
      }
    } finally {
      lock.unlock();
    }
    return process.exitValue();
  }

  /** The lines of standard output so far. */
  public List<String> out() {
    return copy(out);
  }

  /** The lines of standard error so far, without those that only a slow start prints. */
  public List<String> err() {
    return copy(err).stream().filter(line -> !line.startsWith("Still starting after ")).toList();
  }

  private List<String> copy(List<String> lines) {
    lock.lock();
    try {
      return List.copyOf(lines);
    } finally {
      lock.unlock();
    }
  }

  /** Returns all output, for assertion messages. */
  public String transcript() {
    return "it printed:\n"
        + String.join("\n", out())
        + "\nand on standard error:\n"
        + String.join("\n", copy(err));
  }

  /** Sends SIGTERM. {@link Process#destroy} would also close the streams that are read here. */
  public void terminate() {
    process.toHandle().destroy();
  }

  public Process process() {
    return process;
  }

  /** Sends SIGKILL to the process and its descendants. */
  public void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
