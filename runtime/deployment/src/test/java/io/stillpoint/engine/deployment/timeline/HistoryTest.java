package io.stillpoint.engine.deployment.timeline;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.deployment.timeline.Timeline.Cause;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/**
 * Covers a history that has more timelines or marks than it keeps. TimelinesTest covers the usual
 * ones.
 */
class HistoryTest {
  private final History first = History.first(Instant.EPOCH);
  private final History full = afterRollbacks(first, 150);

  @Test
  void takesEvictedTimelineForAnEarlierOne() {
    assertFalse(full.isBehind(first));
  }

  @Test
  void noticesThatTheMetadataStoreHasLostATimeline() {
    assertTrue(full.isBehind(afterRollbacks(full, 1)));
  }

  @Test
  void keepsFewMarksOfReplacedServers() {
    History early = afterServers(first, 40);
    History late = afterServers(early, 2_000);
    assertTrue(late.marks().size() < 40);
    assertTrue(late.continues(early));
  }

  @Test
  void noticesLostMarkAfterManyReplacements() {
    History restored = afterServers(first, 100);
    assertFalse(restored.next("other").next("other").continues(restored.next("witness")));
  }

  private static History afterServers(History start, int count) {
    History history = start;
    for (int i = 0; i < count; i++) {
      history = history.next("server" + history.stamp().number());
    }
    return history;
  }

  private static History afterRollbacks(History start, int count) {
    History history = start;
    for (int i = 0; i < count; i++) {
      history = history.branch(history, Cause.ROLLBACK, Instant.EPOCH);
    }
    return history;
  }
}
