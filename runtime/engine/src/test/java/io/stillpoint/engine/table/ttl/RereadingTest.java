package io.stillpoint.engine.table.ttl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.testing.TestClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how much a sweep rereads of the entries that it has deleted. */
@Tag("NET-2")
class RereadingTest {
  private static final Page EMPTY = new Page(List.of(), false);
  private static final long DAY = Duration.ofDays(1).toSeconds();

  private final TestClock clock = new TestClock();
  private final long now = clock.instant().getEpochSecond();
  private final TimeSpan history = new TimeSpan(now - ExpiryIndex.MAX_AGE_SECONDS, now);
  private final HistoryWalk walk = new HistoryWalk(clock);

  @Test
  void keepsReadsShortHoweverOldTheSnapshotIs() {
    walkBesideSnapshot(600);
    assertTrue(Collections.max(walkBesideSnapshot(30 * DAY)).toMillis() <= 250);
  }

  @Test
  void readsHistoryAtOnceAfterTheDatabaseHasPurgedIt() {
    walkBesideSnapshot(DAY);
    walkBesideSnapshot(0);
    assertEquals(1, walkBesideSnapshot(0).size());
  }

  @Test
  void doesNotMistakeDistanceForDeletedEntries() {
    Duration trip = Duration.ofMillis(300);
    walk.advance(history, finish(new SpanScan(history), trip), trip);
    assertFalse(walk.isSliced());
  }

  @Test
  void pausesLongerAfterManyDeletions() {
    walk.addDeletions(250_000);
    walkBesideSnapshot(0);
    assertTrue(walk.due().remaining().toMinutes() >= 2);
  }

  @Test
  void countsLaterPagesTowardThePause() {
    SpanScan scan = new SpanScan(history);
    Entry entry =
        new Entry(
            new EntryKey(Bytes.utf8("p"), Bytes.wrap(new byte[8])), new WriteId(1, 1), Bytes.EMPTY);
    for (SpanScan.Part part : scan.next(ExpiryIndex.SHARDS)) {
      scan.record(part, new ExpiredItems.Deleted(new Page(List.of(entry), true), Duration.ZERO));
    }
    walk.advance(history, finish(scan, Duration.ofSeconds(4)), Duration.ZERO);
    assertTrue(walk.due().remaining().toMinutes() >= 2);
  }

  @Test
  void resumesAtFailedDeletionInsteadOfLeavingItToTheHistory() {
    RecentTimes recent = new RecentTimes(clock);
    SpanScan scan = new SpanScan(recent.beginPass(now));
    scan.record(scan.next(1).get(0), failedDeletion(now - 900));
    recent.endPass(finish(scan, Duration.ZERO));
    assertEquals(now - 900, recent.beginPass(now).from());
  }

  @Test
  @Tag("DDB-6")
  void returnsToTheTimesOfAnOutage() {
    assertEquals(now - 60, recoverFromOutage().beginPass(now + 601).from());
  }

  @Test
  void leavesTimesThatStayUnreadableToTheHistory() {
    RecentTimes recent = recoverFromOutage();
    failPass(recent, now + 601);
    completePass(recent, now + 602);
    assertEquals(now + 542, recent.beginPass(now + 603).from());
  }

  /** Lets the reads fail for ten minutes, and then lets one pass succeed. */
  private RecentTimes recoverFromOutage() {
    RecentTimes recent = new RecentTimes(clock);
    completePass(recent, now);
    for (long time = now + 10; time < now + 600; time += 10) {
      failPass(recent, time);
    }
    completePass(recent, now + 600);
    return recent;
  }

  private static void completePass(RecentTimes recent, long time) {
    recent.endPass(finish(new SpanScan(recent.beginPass(time)), Duration.ZERO));
  }

  private static void failPass(RecentTimes recent, long time) {
    SpanScan scan = new SpanScan(recent.beginPass(time));
    var failure = new ExpiredItems.ReadFailed(new TransientException("down"), Duration.ZERO);
    scan.next(ExpiryIndex.SHARDS).forEach(part -> scan.record(part, failure));
    recent.endPass(scan);
  }

  @Test
  void movesPastFailedDeletionToTheRestOfItsShard() {
    SpanScan scan = new SpanScan(history);
    SpanScan.Part part = scan.next(1).get(0);

    scan.record(part, failedDeletion(now - 900));

    List<SpanScan.Part> remaining = scan.next(ExpiryIndex.SHARDS);
    assertEquals(ExpiryIndex.SHARDS, remaining.size());
    assertFalse(remaining.contains(part));
  }

  private static ExpiredItems.DeleteFailed failedDeletion(long expiry) {
    Entry entry =
        new Entry(ExpiryIndex.range(0, expiry, expiry + 1).first(), new WriteId(1, 1), Bytes.EMPTY);
    return new ExpiredItems.DeleteFailed(new RuntimeException(), new Page(List.of(entry), true));
  }

  /**
   * Walks the whole history, of which each second since the snapshot takes 0.1 ms. Returns the
   * reads' times.
   */
  private List<Duration> walkBesideSnapshot(long ageSeconds) {
    List<Duration> times = new ArrayList<>();
    long reached = history.to();
    while (reached > history.from()) {
      TimeSpan slice = walk.nextSlice(history);
      assertEquals(reached, slice.to(), "the walk has skipped some times");
      long unpurged = Math.max(0, slice.to() - Math.max(slice.from(), now - ageSeconds));
      Duration time = Duration.ofMillis(unpurged / 10);
      walk.advance(history, finish(new SpanScan(slice), time), Duration.ZERO);
      times.add(time);
      reached = slice.from();
    }
    return times;
  }

  private static SpanScan finish(SpanScan scan, Duration readTime) {
    scan.next(ExpiryIndex.SHARDS)
        .forEach(part -> scan.record(part, new ExpiredItems.Deleted(EMPTY, readTime)));
    return scan;
  }
}
