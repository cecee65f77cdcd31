package io.stillpoint.launcher.data;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * An operating system lock on {@code run/lock} that keeps a second server off a data folder. It
 * works through symlinks and is released when the process exits for any reason.
 *
 * <p>The holder must not open the file again: POSIX releases a process's locks on a file when it
 * closes any descriptor of that file.
 */
public final class FolderLock implements AutoCloseable {
  private static final String NAME = "lock";

  /** Allows for clients, which briefly take a shared lock to check whether a server is running. */
  private static final long ACQUIRE_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long RETRY_MILLIS = 10;

  /** Lies beyond the content, because Windows lets no other process read a locked byte. */
  private static final long LOCKED_BYTE = 1 << 20;

  /**
   * The process that holds the lock.
   *
   * @param pid the process ID in the holder's namespace
   * @param start the start time, which guards against PID reuse; 0 if unknown
   * @param drain how long the holder drains; zero until it has begun to
   */
  public record Holder(long pid, long start, Duration drain) {
    /** Returns the process, if it is visible and its start time matches. */
    public Optional<ProcessHandle> process() {
      return ProcessHandle.of(pid).filter(handle -> startOf(handle) == start);
    }

    /**
     * Returns the start time in ticks since boot (proc(5), field 22 of stat) where available. The
     * wall-clock start time is only a fallback, because it shifts when the clock is adjusted.
     */
    private static long startOf(ProcessHandle handle) {
      try {
        String stat = String.join("\n", Platform.proc(handle.pid() + "/stat"));
        // Field 2, the parenthesized name, may itself contain spaces and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Long.parseLong(fields[22 - 3]);
      } catch (IOException | RuntimeException e) {
        return wallClockStart(handle);
      }
    }

    private static long wallClockStart(ProcessHandle handle) {
      return handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private static Holder self() {
      ProcessHandle self = ProcessHandle.current();
      return new Holder(self.pid(), startOf(self), Duration.ZERO);
    }
  }

  private final FileChannel channel;

  private FolderLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Takes the lock and writes this process's identity to the file.
   *
   * @param run the {@code run/} folder
   * @return empty if another process holds the lock
   */
  public static Optional<FolderLock> tryAcquire(Path run) throws IOException {
    FileChannel channel =
        FileChannel.open(
            run.resolve(NAME),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            Platform.privateFile());
    try {
      if (!tryLock(channel)) {
        channel.close();
        return Optional.empty();
      }
      Holder self = Holder.self();
      channel.truncate(0);
      channel.write(
          ByteBuffer.wrap(
              (self.pid() + " " + self.start() + "\n").getBytes(StandardCharsets.UTF_8)),
          0);
      return Optional.of(new FolderLock(channel));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Adds a line with the drain's length, which tells {@code stop} how long to wait. */
  void recordDrain(Duration drain) throws IOException {
    channel.write(StandardCharsets.UTF_8.encode(drain.toSeconds() + "\n"), channel.size());
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    long deadline = System.nanoTime() + ACQUIRE_TIMEOUT_NANOS;
    while (channel.tryLock(LOCKED_BYTE, 1, false) == null) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      try {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the lock holder, or empty if the lock is free. The holder itself must not call this.
   */
  public static Optional<Holder> holder(Path run) throws IOException {
    try (FileChannel channel = FileChannel.open(run.resolve(NAME), StandardOpenOption.READ)) {
      FileLock shared = channel.tryLock(LOCKED_BYTE, 1, true);
      if (shared != null) {
        return Optional.empty();
      }
      return Optional.of(parse(Files.readString(run.resolve(NAME))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static Holder parse(String text) {
    String[] parts = text.strip().split("\\s", -1);
    try {
      return new Holder(
          Long.parseLong(parts[0]),
          Long.parseLong(parts[1]),
          Duration.ofSeconds(parts.length > 2 ? Long.parseLong(parts[2]) : 0));
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
      // The holder has not written its identity yet.
      return new Holder(0, 0, Duration.ZERO);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
