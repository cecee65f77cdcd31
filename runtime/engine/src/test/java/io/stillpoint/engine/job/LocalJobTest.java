package io.stillpoint.engine.job;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.testing.TestClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("COORD-11")
class LocalJobTest {
  @Test
  void stallsOnlyAfterItsExpectedSilence() {
    TestClock clock = new TestClock();
    LocalJob job = new LocalJob(clock, LocalJob.Subject.withoutTable("move", "Move"), List.of());
    job.expectSilence(Duration.ofMinutes(5));

    clock.advance(Duration.ofMinutes(5));
    assertFalse(job.summarize().stalled());

    clock.advance(Duration.ofMinutes(1));
    assertTrue(job.summarize().stalled());
  }
}
