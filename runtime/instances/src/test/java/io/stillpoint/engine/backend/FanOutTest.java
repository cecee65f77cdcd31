package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("NET-8")
class FanOutTest {
  private final FanOut fanOut = new FanOut();
  private final List<CompletableFuture<String>> started = new ArrayList<>();

  private CompletableFuture<List<String>> start(int parts, int lanes) {
    return fanOut
        .map(
            Stream.generate(CompletableFuture<String>::new).limit(parts).toList(),
            lanes,
            part -> {
              started.add(part);
              return part;
            })
        .toCompletableFuture();
  }

  @Test
  void returnsResultsInOrderOfParts() {
    CompletableFuture<List<String>> results = start(3, 2);
    assertEquals(2, started.size());
    started.get(1).complete("b");
    started.get(2).complete("c");
    started.get(0).complete("a");
    assertEquals(List.of("a", "b", "c"), results.getNow(null));
  }

  @Test
  void runsOnePartAtATimeWhileOthersHoldTheSpareLanes() {
    start(100, 100);
    assertEquals(1 + FanOut.SPARE_LANES, started.size());
    started.clear();
    start(3, 3);
    assertEquals(1, started.size());
  }

  @Test
  void startsNothingAfterFailureAndReturnsItsLanes() {
    start(100, 100);
    started.forEach(part -> part.completeExceptionally(new TransientException("down")));
    start(100, 100);
    assertEquals(2 * (1 + FanOut.SPARE_LANES), started.size());
  }

  @Test
  void awaitsRunningPartsAndReportsTheEarliestFailure() {
    CompletableFuture<List<String>> results = start(2, 2);
    started.get(1).completeExceptionally(new IllegalStateException());
    assertFalse(results.isDone());
    started.get(0).completeExceptionally(new TransientException("down"));
    assertThrows(TransientException.class, () -> Stages.await(results));
  }

  @Test
  void neverHidesUnknownOutcome() {
    CompletableFuture<List<String>> results = start(2, 2);
    started.get(0).completeExceptionally(new TransientException("down"));
    started.get(1).completeExceptionally(new OutcomeUnknownException("lost"));
    assertThrows(OutcomeUnknownException.class, () -> Stages.await(results));
  }
}
