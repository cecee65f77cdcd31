package io.stillpoint.tck.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PausableThreadTest {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final CompletableFuture<PausableThread> started = new CompletableFuture<>();

  @BeforeEach
  void needsSupport() {
    assumeTrue(PausableThread.SUPPORTED, "not run: needs Linux with glibc");
  }

  @Test
  void stopsARunningThreadAndLetsItContinue() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    LongAccumulator longestGap = new LongAccumulator(Math::max, 0);
    Thread spinner =
        Thread.ofPlatform()
            .start(() -> {
              PausableThread self = PausableThread.current();
              long previous = System.nanoTime();
              started.complete(self);
              for (boolean last = false; !last; ) {
                last = done.get();
                long now = System.nanoTime();
                longestGap.accumulate(now - previous);
                previous = now;
              }
            });

    started.get().pause(PAUSE.toNanos());
    done.set(true);
    spinner.join();

    assertTrue(longestGap.get() > PAUSE.toNanos() / 4, longestGap + " ns");
  }

  @Test
  void ignoresAThreadThatHasEnded() throws Exception {
    Thread.ofPlatform().start(() -> started.complete(PausableThread.current())).join();

    started.get().pause(1_000_000);
  }
}
