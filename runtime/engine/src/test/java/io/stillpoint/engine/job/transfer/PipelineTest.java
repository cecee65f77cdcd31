package io.stillpoint.engine.job.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.engine.job.transfer.Range.Overlap;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each batch here is a number, which is both its space and the position that follows it. */
@Tag("RT-5")
class PipelineTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final RuntimeException readFailure = new TransientException("read");
  private final RuntimeException writeFailure = new TransientException("write");
  private final List<Integer> read = new CopyOnWriteArrayList<>();
  private final List<Integer> written = new CopyOnWriteArrayList<>();
  private final List<Integer> reported = new ArrayList<>();
  private Executor helpers = task -> Threads.start("stillpoint-test-helper", task);
  private Deadline until = Deadline.after(TIMEOUT);
  private IntConsumer onRead = batch -> {};
  private IntConsumer onWrite = batch -> {};

  private final class Numbers implements Range<Integer> {
    private final Overlap overlap;
    private final int last;
    private int next;

    Numbers(Overlap overlap, int first, int last) {
      this.overlap = overlap;
      this.last = last;
      next = first;
    }

    @Override
    public Overlap overlap() {
      return overlap;
    }

    @Override
    public Batch<Integer> read(int limit) {
      if (next > last) {
        return null;
      }
      int batch = next++;
      read.add(batch);
      onRead.accept(batch);
      return new Batch<>(batch, List.of(), batch);
    }
  }

  private void run(Numbers... ranges) {
    BatchSizer sizer = new BatchSizer(10);
    Sink sink =
        new Sink() {
          @Override
          public BatchSizer sizer() {
            return sizer;
          }

          @Override
          public void write(int batch, List<Entry> entries) {
            onWrite.accept(batch);
            written.add(batch);
          }
        };
    new Pipeline(helpers, sink, until).run(List.of(ranges), reported::add);
  }

  private void assertFails(RuntimeException expected, Numbers... ranges) {
    assertSame(expected, assertThrows(RuntimeException.class, () -> run(ranges)));
  }

  private static IntConsumer failAt(int failing, Runnable before, RuntimeException failure) {
    return batch -> {
      if (batch == failing) {
        before.run();
        throw failure;
      }
    };
  }

  private static void await(List<Integer> batches, int batch) {
    assertTrue(
        Wait.until(Deadline.after(TIMEOUT), Duration.ofMillis(1), () -> batches.contains(batch)));
  }

  @Test
  void reportsNoPositionBehindAFailedWrite() {
    onWrite = failAt(2, () -> await(written, 3), writeFailure);
    assertFails(writeFailure, new Numbers(Overlap.WRITES, 1, 9));
    assertEquals(List.of(1), reported, "[RT-5/checkpoint]");
  }

  @Test
  void readsAheadButWritesNothingBehindAFailedWrite() {
    onWrite = failAt(2, () -> await(read, 3), writeFailure);
    assertFails(writeFailure, new Numbers(Overlap.READ_AHEAD, 1, 9));
    assertEquals(List.of(1), written);
    assertEquals(List.of(1), reported);
  }

  @Test
  void writesWhatPrecedesAFailedReadAndReadsNoFurther() {
    onRead = failAt(3, () -> {}, readFailure);
    assertFails(readFailure, new Numbers(Overlap.WRITES, 1, 9));
    assertEquals(List.of(1, 2, 3), read);
    assertEquals(List.of(2), reported);
  }

  @Test
  void otherRangesGoOnAndAFailedWriteTakesPrecedence() {
    onRead = failAt(2, () -> {}, readFailure);
    onWrite = failAt(13, () -> {}, writeFailure);
    assertFails(
        writeFailure,
        new Numbers(Overlap.NONE, 1, 9),
        new Numbers(Overlap.NONE, 11, 19),
        new Numbers(Overlap.NONE, 21, 29));
    assertEquals(List.of(1, 12, 29), reported);
  }

  @Test
  void errorInOneWriteDoesNotBlockTheOtherThread() {
    onWrite =
        batch -> {
          if (batch == 1) {
            await(read, 2);
            throw new StackOverflowError();
          }
        };
    assertThrows(StackOverflowError.class, () -> run(new Numbers(Overlap.READ_AHEAD, 1, 9)));
    assertEquals(List.of(), reported);
  }

  @Test
  void worksAloneWhileTheHelpersAreBusy() {
    helpers = task -> {};
    run(new Numbers(Overlap.WRITES, 1, 3), new Numbers(Overlap.READ_AHEAD, 11, 13));
    assertEquals(List.of(3, 13), reported);
  }

  @Test
  void movesOneBatchIfTheStepIsAlreadyOver() {
    until = Deadline.after(Duration.ZERO);
    run(new Numbers(Overlap.NONE, 1, 9));
    assertEquals(List.of(1), reported);
  }
}
