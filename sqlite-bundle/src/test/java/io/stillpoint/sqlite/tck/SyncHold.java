package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.harness.CommitHold;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Blocks every sync of this process, provided that {@link SqliteSyncTest}'s library is preloaded.
 *
 * @param hold the file whose presence blocks syncs
 * @param held the file that a blocked sync creates
 */
record SyncHold(Path hold, Path held) implements CommitHold {
  static Optional<CommitHold> begin() {
    String hold = System.getenv("HOLD_SYNC");
    String held = System.getenv("HELD_SYNC");
    if (hold == null || held == null) {
      return Optional.empty();
    }
    try {
      Files.deleteIfExists(Path.of(held));
      return Optional.of(new SyncHold(Files.createFile(Path.of(hold)), Path.of(held)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void awaitHeld(Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    while (!Files.exists(held)) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("no sync was held within " + timeout);
      }
      Thread.onSpinWait();
    }
  }

  @Override
  public void close() {
    try {
      Files.deleteIfExists(hold);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
