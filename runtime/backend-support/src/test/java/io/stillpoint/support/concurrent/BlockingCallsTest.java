package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("DDB-12")
@Timeout(30)
class BlockingCallsTest {
  private final BlockingCalls calls = new BlockingCalls("test", 1);
  private final CompletableFuture<CommitOutcome> release = new CompletableFuture<>();
  private final AtomicInteger started = new AtomicInteger();

  private CompletionStage<CommitOutcome> commit(long timeoutMillis) {
    return calls.commit(
        Deadline.after(Duration.ofMillis(timeoutMillis)),
        () -> {
          started.incrementAndGet();
          return release.join();
        });
  }

  @Test
  void reportsOnlyCommitsThatNeverRunAsNotApplied() {
    CompletionStage<CommitOutcome> running = commit(60_000);
    CompletionStage<CommitOutcome> queued = commit(60_000);
    assertInstanceOf(CommitOutcome.Transient.class, Stages.await(commit(1)), "expired");
    calls.close();
    assertInstanceOf(CommitOutcome.Transient.class, Stages.await(queued), "queued at close");
    assertInstanceOf(CommitOutcome.Transient.class, Stages.await(commit(60_000)), "after close");
    release.complete(CommitOutcome.Applied.WITHOUT_OLD);
    assertEquals(CommitOutcome.Applied.WITHOUT_OLD, Stages.await(running));
    assertEquals(1, started.get());
  }
}
