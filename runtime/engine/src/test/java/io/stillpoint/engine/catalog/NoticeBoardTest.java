package io.stillpoint.engine.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.WriteNotices.Activity;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.SystemTables;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what one server learns of another's writes, on a clock that moves only when told to. */
@Tag("NET-6")
class NoticeBoardTest {
  private static final TableId TABLE = TableId.random();
  private static final Activity OPEN = new Activity(Set.of(TABLE), Set.of());
  private static final Activity CLOSED = new Activity(Set.of(), Set.of(TABLE));

  private long seconds;
  private final EngineClock clock =
      new EngineClock() {
        @Override
        public long nanoTime() {
          return Duration.ofSeconds(seconds).toNanos();
        }
      };
  private final TestBackend backend = TestBackend.inMemory();
  private final StorageEngine storage = backend.storage();
  private final TableRevision stamps = createStamps(storage);
  private final NoticeBoard writer = new NoticeBoard("local", clock);
  private final NoticeBoard peer = new NoticeBoard("local", clock);

  @BeforeEach
  void pause() {
    survey(writer);
    seconds += 60;
  }

  @AfterEach
  void stop() {
    backend.close();
  }

  @Test
  void reportsLoneWriteOnce() {
    end(begin());

    assertEquals(List.of(CLOSED, Activity.NONE), List.of(survey(peer), survey(peer)));
  }

  @Test
  void reportsNoticeThatOpenedAndClosedAgainBetweenSurveys() {
    end(begin());
    survey(peer);

    end(begin());

    assertEquals(CLOSED, survey(peer));
  }

  @Test
  void keepsNoticeOpenWhileAnyWriteRuns() {
    begin();
    end(begin());

    assertEquals(OPEN, survey(peer), "[NET-6/open]");
  }

  @Test
  void keepsNoticeOpenForWriteThatMayYetCommit() {
    Notice notice = begin();
    notice.onUnknownOutcome();
    end(notice);
    seconds += 30;
    survey(writer);

    assertEquals(OPEN, survey(peer));
  }

  @Test
  void keepsNoticeOpenForTwiceTheLengthOfItsBurst() {
    end(begin());
    seconds += 3;
    end(begin());

    seconds += 5;
    survey(writer);
    assertEquals(OPEN, survey(peer));
    seconds += 1;
    survey(writer);
    assertEquals(CLOSED, survey(peer));
  }

  @Test
  void expiresOpenNoticeOfSilentServer() {
    begin();
    assertEquals(OPEN, survey(peer));

    seconds += NoticeBoard.LIFETIME.toSeconds();

    assertEquals(Activity.NONE, survey(peer));
  }

  @Test
  void reopensClosedNoticeThatRollbackHasTaken() {
    end(begin());
    try (TestBackend restored = TestBackend.inMemory()) {
      TableRevision empty = createStamps(restored.storage());

      for (NoticeBoard board : List.of(writer, peer)) {
        assertEquals(OPEN, board.exchange(Set.of(TABLE), empty, restored.storage(), deadline()));
      }
    }
  }

  @Test
  @Tag("BKP-12")
  void reportsWriteAgainIfRollbackTakesNoticeOfDeadServer() {
    end(begin());
    survey(peer);
    try (TestBackend restored = TestBackend.inMemory()) {
      TableRevision empty = createStamps(restored.storage());
      assertEquals(CLOSED, peer.exchange(Set.of(TABLE), empty, restored.storage(), deadline()));
    }
  }

  private Notice begin() {
    Notice notice = writer.beginWrite(TABLE);
    writer.cover(List.of(notice), WriteNotices.NEEDED_TO_START, storage, deadline());
    return notice;
  }

  private void end(Notice notice) {
    notice.endWrite("local", List.of());
    writer.closeQuiet(stamps, storage, deadline());
  }

  private Activity survey(NoticeBoard board) {
    return board.exchange(Set.of(TABLE), stamps, storage, deadline());
  }

  private static TableRevision createStamps(StorageEngine storage) {
    return storage
        .create(SystemTables.creation(SystemTables.STAMPS, Instant.EPOCH), deadline())
        .at();
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofMinutes(1));
  }
}
