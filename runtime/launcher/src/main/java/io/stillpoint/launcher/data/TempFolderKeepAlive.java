package io.stillpoint.launcher.data;

import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Touches a temporary data folder periodically. Cleaners such as systemd-tmpfiles delete files that
 * were unused for days, and an in-memory instance loses its tables if its configuration file
 * disappears.
 */
final class TempFolderKeepAlive implements AutoCloseable {
  static final Duration DAILY = Duration.ofDays(1);

  private final CountDownLatch closed = new CountDownLatch(1);

  private TempFolderKeepAlive() {}

  /** Starts a background thread that touches the folder after every period. */
  static TempFolderKeepAlive start(Path folder, Duration period) {
    TempFolderKeepAlive keepAlive = new TempFolderKeepAlive();
    Threads.start("stillpoint-keep-alive", () -> keepAlive.run(folder, period));
    return keepAlive;
  }

  private void run(Path folder, Duration period) {
    try {
      while (!closed.await(period.toNanos(), TimeUnit.NANOSECONDS)) {
        Files.walkFileTree(folder, new Touch());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new IllegalStateException("unreachable: the visitor ignores I/O errors", e);
    }
  }

  private static final class Touch extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      try {
        // Update only the access time.
        Files.getFileAttributeView(folder, BasicFileAttributeView.class)
            .setTimes(null, FileTime.from(Instant.now()), null);
      } catch (IOException e) {
        // Best effort: the folder was deleted or belongs to another user.
      }
      return FileVisitResult.CONTINUE;
    }

    /**
     * Reapplies the file's mode, which updates its ctime. Setting the other times would open and
     * close the file, releasing this process's POSIX locks on it. A new mtime would also reload the
     * configuration.
     */
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      try {
        Platform.setPermissions(file, Platform.permissions(file));
      } catch (IOException e) {
        // Best effort, as for folders.
      }
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, IOException e) {
      return FileVisitResult.CONTINUE;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
