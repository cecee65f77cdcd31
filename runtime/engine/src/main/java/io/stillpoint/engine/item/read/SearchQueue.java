package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets only a few long vector searches of a table read at once. An unfinished search is worthless,
 * so if too many shared the database equally, none would succeed. The newest goes first, because it
 * has the most time left. Thread-safe.
 */
final class SearchQueue {
  private static final int MAX_RUNNING = Math.max(4, Runtime.getRuntime().availableProcessors());

  /** Ready yields false if the time ends first. Its dependent actions must be asynchronous. */
  record Turn(TableId table, CompletableFuture<Boolean> ready) {}

  /** The running and the waiting searches, newest first. */
  private final Deque<Turn> turns = new ArrayDeque<>();

  /** Adds a search. The caller must {@link #leave}. */
  synchronized Turn join(TableId table, Deadline deadline) {
    Turn turn = new Turn(table, new CompletableFuture<>());
    turns.addFirst(turn);
    startNext(table);
    var _ = turn.ready().completeOnTimeout(false, deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    return turn;
  }

  synchronized void leave(Turn turn) {
    turns.remove(turn);
    startNext(turn.table());
  }

  private void startNext(TableId table) {
    List<Turn> ofTable = turns.stream().filter(turn -> turn.table().equals(table)).toList();
    List<Turn> waiting = ofTable.stream().filter(turn -> !turn.ready().isDone()).toList();
    if (!waiting.isEmpty() && ofTable.size() - waiting.size() < MAX_RUNNING) {
      waiting.get(0).ready().complete(true);
    }
  }
}
