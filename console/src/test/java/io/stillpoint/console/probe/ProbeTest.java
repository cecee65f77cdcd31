package io.stillpoint.console.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a faulty source can neither block its readers nor multiply threads. */
@Tag("OPS-7")
class ProbeTest {
  private final Deadline deadline = Deadline.after(Duration.ofSeconds(30));

  @Test
  void sharesOneReadWhileTheSourceHangs() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    AtomicInteger reads = new AtomicInteger();
    Probe<Integer> probe =
        new Probe<>(
            "hanging",
            () -> {
              int read = reads.incrementAndGet();
              released.join();
              return read;
            });
    for (int i = 0; i < 5; i++) {
      assertThrows(
          AdminException.class,
          () -> probe.read(Duration.ZERO).await(Deadline.after(Duration.ofMillis(5))));
    }
    released.complete(null);
    assertEquals(1, probe.read(Duration.ofHours(1)).await(deadline));
    assertEquals(1, probe.read(Duration.ofHours(1)).await(deadline));
    assertEquals(2, probe.read(Duration.ZERO).await(deadline));
  }

  @Test
  void hidesTheMessageOfAnUnexpectedFailure() {
    Probe<String> probe =
        new Probe<>(
            "broken",
            () -> {
              throw new IllegalStateException("secret");
            });
    assertEquals(
        "Cannot read 'broken'. See log/stillpoint.log.",
        assertThrows(AdminException.class, () -> probe.read(Duration.ZERO).await(deadline))
            .getMessage());
  }
}
