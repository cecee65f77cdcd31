package io.stillpoint.api.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DDB-12")
class CommitOutcomeTest {
  private static CommitOutcome outcomeOf(StorageException failure) {
    return CommitOutcome.of(
            () -> {
              throw failure;
            })
        .toCompletableFuture()
        .join();
  }

  @Test
  void mapsExceptionsToOutcomes() {
    assertEquals(new CommitOutcome.Transient("busy"), outcomeOf(new TransientException("busy")));
    assertEquals(new CommitOutcome.Unknown("lost"), outcomeOf(new OutcomeUnknownException("lost")));
  }

  @Test
  void failsStageOnOtherErrors() {
    StorageException failure = new InternalException("corrupt");
    assertSame(
        failure, assertThrows(CompletionException.class, () -> outcomeOf(failure)).getCause());
  }
}
