package io.stillpoint.engine.snapshot;

import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.Platform;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes items to a file as JSON lines. The data goes to a temporary file, which is synced and
 * renamed on success and deleted on failure.
 */
public final class ItemExport {
  private static final byte[] LINE_PREFIX = "{\"Item\":".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LINE_SUFFIX = "}\n".getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFER_BYTES = 256 << 10;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Keeps a throttled export responsive to cancellation. */
  private static final Duration MAX_SLEEP = Duration.ofMillis(100);

  private final Supplier<@Nullable ByteBuffer> items;
  private final @Nullable Path file;
  private final Throttle throttle;
  private final LongPredicate progress;
  private long bytes;
  private long lastReportNanos;

  /**
   * Prepares an export.
   *
   * @param items yields the JSON of the next item in a buffer with an array, or null at the end
   * @param file the target, which must not exist; null to discard the output
   * @param throttle limits the items per second
   * @param progress receives the bytes written about once a second; returns false to cancel
   */
  public ItemExport(
      Supplier<@Nullable ByteBuffer> items,
      @Nullable Path file,
      Throttle throttle,
      LongPredicate progress) {
    this.items = items;
    this.file = file;
    this.throttle = throttle;
    this.progress = progress;
  }

  /**
   * Runs the export and returns the number of bytes written.
   *
   * @throws CancellationException if the progress callback returns false or the thread is
   *     interrupted
   */
  public long run() throws IOException {
    if (file == null) {
      write(OutputStream.nullOutputStream());
      return bytes;
    }
    Platform.requireDurable(file);
    Path temporary = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".part");
    try {
      // The file holds table data, so only the server's user may read it.
      try (FileChannel channel =
          FileChannel.open(
              temporary,
              Set.copyOf(EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)),
              Platform.privateFile())) {
        OutputStream out =
            new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
        write(out);
        out.flush();
        channel.force(true);
      }
      // Not ATOMIC_MOVE, which would overwrite a file created in the meantime.
      Files.move(temporary, file);
      Platform.sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
      return bytes;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void write(OutputStream out) throws IOException {
    lastReportNanos = System.nanoTime();
    for (ByteBuffer json = items.get(); json != null; json = items.get()) {
      out.write(LINE_PREFIX);
      out.write(json.array(), json.arrayOffset() + json.position(), json.remaining());
      out.write(LINE_SUFFIX);
      bytes += LINE_PREFIX.length + json.remaining() + LINE_SUFFIX.length;
      keepRate();
      reportProgress();
    }
  }

  private void reportProgress() {
    if (System.nanoTime() - lastReportNanos > PROGRESS_NANOS) {
      lastReportNanos = System.nanoTime();
      if (!progress.test(bytes)) {
        throw new CancellationException();
      }
    }
  }

  /** Sleeps until the rate allows for one more item. */
  private void keepRate() {
    while (throttle.allowance(1) == 0) {
      if (!Wait.pause(Collections.min(List.of(throttle.delay(), MAX_SLEEP)))) {
        throw new CancellationException();
      }
      reportProgress();
    }
    throttle.spend(1);
  }
}
