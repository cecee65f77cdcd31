package io.stillpoint.triggers;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.ShardIterator;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.triggers.admin.Triggers.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the records of one shard, one event at a time. After a function's error it halves the
 * events, which isolates the record that is to blame. Not thread-safe.
 */
final class ShardDelivery implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardDelivery.class);
  private static final Backoff BACKOFF =
      new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));

  /** Follows a read that did not fill an event, because each event costs a checkpoint. */
  private static final Duration BATCHING_PAUSE = Duration.ofMillis(50);

  private static final Duration GAP_POLL_INTERVAL = Duration.ofSeconds(2);

  /** An event of this size counts as full, however few records it has. */
  private static final int FULL_EVENT_BYTES = 512 << 10;

  /** Reading ahead gains little for a function that takes longer, and would tie up memory. */
  private static final Duration SLOW_CALL = Duration.ofSeconds(1);

  private sealed interface Phase {}

  /** The shard has no event. It reads again after a pause, if there may be records. */
  private record Waiting(Countdown pause) implements Phase {}

  /**
   * An event has been read, and waits for the job's next checkpoint.
   *
   * @param stale passes well before the lease that this checkpoint renews. After a longer pause,
   *     another server may have sent later records
   */
  private record Ready(Event event, Countdown stale) implements Phase {}

  private record Calling(
      Event event, CompletableFuture<Outcome> outcome, Future<?> thread, Countdown slow)
      implements Phase {}

  private final TriggerContext context;
  private final Trigger trigger;
  private final int number;
  private final MemoryBudget.Reservation memory;
  private final ReadAhead ahead;
  private ShardState state;
  private Phase phase;
  private boolean mayHaveRecords = true;
  private int batchSize;

  /**
   * Whether the last read filled an event, and the function has been quick and successful since.
   */
  private boolean catchingUp;

  /**
   * Where this server left the shard under an earlier claim, until the next read has checked it.
   */
  private Optional<Bookmark> formerPlace = Optional.empty();

  /** The failures of any kind since the shard last advanced. */
  private int failures;

  /** How many of them were the function's, with the next record alone. */
  private int failuresOfRecord;

  /** The consecutive failures to read the stream. */
  private int failedReads;

  ShardDelivery(TriggerContext context, Trigger trigger, int number, ShardState state) {
    this.context = context;
    this.trigger = trigger;
    this.number = number;
    this.state = state;
    memory = context.memory().newReservation();
    ahead = new ReadAhead(context.memory());
    batchSize = trigger.definition().batchSize();
    phase = new Waiting(context.host().clock().after(Duration.ZERO));
  }

  ShardState state() {
    return state;
  }

  /**
   * Has the next read check a state from this server's memory. If the checkpoint was rolled back
   * with the table, and too briefly to start a timeline, nothing else shows it.
   */
  void compareWith(ShardState former) {
    boolean noticedSince = !former.trail().rollback().equals(state.trail().rollback());
    formerPlace = noticedSince ? Optional.empty() : Optional.of(former.next());
  }

  int failedReads() {
    return failedReads;
  }

  boolean isReady() {
    return phase instanceof Ready;
  }

  boolean isCalling() {
    return phase instanceof Calling;
  }

  /**
   * Returns the time until {@link #readIfDue} has work, or empty if that takes a write or a reply.
   */
  Optional<Duration> dueIn() {
    return phase instanceof Waiting waiting && mayHaveRecords
        ? Optional.of(waiting.pause().remaining())
        : Optional.empty();
  }

  boolean hasReadAhead() {
    return !ahead.isEmpty();
  }

  /** Has the shard read its next event again, and only that one. */
  void dropReadAhead() {
    ahead.clear();
    catchingUp = false;
  }

  void onWrite() {
    mayHaveRecords = true;
  }

  /** Sends the event that is ready, if any. Does not block. */
  void send(Runnable onReply) {
    if (phase instanceof Ready ready) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      Runnable call =
          () -> {
            try {
              outcome.complete(
                  ready.stale().hasPassed() || context.catalog().isDeleted(trigger.id())
                      ? new Outcome.Withheld()
                      : Outcome.of(context.transport(), trigger.definition(), ready.event()));
            } finally {
              outcome.complete(new Outcome.Unreachable("the call failed unexpectedly"));
              onReply.run();
            }
          };
      phase =
          new Calling(
              ready.event(),
              outcome,
              context.calls().submit(Executors.callable(call)),
              context.host().clock().after(SLOW_CALL));
    }
  }

  /** Takes the function's reply if it has come. Blocks only to write a dead letter. */
  void takeReply() {
    if (phase instanceof Calling calling) {
      if (calling.outcome().isDone()) {
        onOutcome(calling.event(), calling.outcome().join());
      } else if (calling.slow().hasPassed()) {
        dropReadAhead();
      }
    }
  }

  /** Reads the next events if that is due. Blocks. */
  void readIfDue() {
    if (phase instanceof Waiting waiting && mayHaveRecords && waiting.pause().hasPassed()) {
      try {
        if (state.state() == State.GAP) {
          skipGapIfAccepted();
        } else {
          read();
        }
        failedReads = 0;
      } catch (StorageException | ServiceException e) {
        onReadFailure(e);
      }
    }
  }

  private void read() {
    StreamReader.Records page = withReader(this::readPage);
    Bookmark from = state.next();
    if (!page.records().isEmpty()) {
      List<Event> events = Event.allOf(trigger, page, batchSize);
      Event first = events.get(0);
      prepare(first);
      ahead.offer(events.subList(1, events.size()));
      catchingUp = first.records().size() == batchSize || first.json().length() >= FULL_EVENT_BYTES;
      return;
    }
    ShardIterator next = page.next();
    state =
        next == null ? state.ended() : state.movedTo(new Bookmark(next.position(), next.nonce()));
    // A page can end among the records of other shards.
    mayHaveRecords = !state.next().equals(from);
    failures = 0;
    pause(BATCHING_PAUSE);
  }

  private void prepare(Event event) {
    memory.resize(event.json().length());
    state = state.withWaitingSince(event.records().get(0).time());
    phase = new Ready(event, context.host().clock().after(TriggerJobs.LEASE.dividedBy(2)));
  }

  private StreamReader.Records readPage(StreamReader reader) {
    formerPlace
        .filter(reader::isRolledBack)
        .ifPresent(lost -> state = state.with(state.trail().afterLossOf(lost)));
    formerPlace = Optional.empty();
    boolean isolatingFailure = batchSize < trigger.definition().batchSize();
    int limit = catchingUp && !isolatingFailure ? ReadAhead.recordsPerRead(batchSize) : batchSize;
    StreamReader.Records page;
    try {
      page = reader.read(number, state.next(), limit, memory);
    } catch (ServiceException e) {
      if (e.type() != ErrorType.TRIMMED_DATA_ACCESS || !reader.isRolledBack(state.next())) {
        throw e;
      }
      rewind(reader);
      memory.close();
      page = reader.read(number, state.next(), limit, memory);
    }
    state = state.with(state.trail().afterReadOn(reader.instance(), context.host().timelines()));
    return page;
  }

  /**
   * Goes back to the last known place that a rollback has left, so that no new record is skipped.
   */
  private void rewind(StreamReader reader) {
    List<Bookmark> newestFirst = new ArrayList<>(state.trail().places());
    Collections.reverse(newestFirst);
    newestFirst.add(trigger.start());
    Bookmark shared =
        newestFirst.stream()
            .filter(place -> !reader.isTrimmed(place) && !reader.isRolledBack(place))
            .findFirst()
            .orElseGet(reader::trimHorizon);
    LOG.warn(
        "{} of table '{}' goes back in its stream, which was rolled back.",
        trigger.id(),
        trigger.definition().table());
    advanceTo(state.with(state.trail().afterLossOf(state.next())).movedTo(shared));
  }

  private void skipGapIfAccepted() {
    if (new Acknowledgments(context.host().metadata(), trigger.id()).hasGap(number, state.next())) {
      state = state.movedTo(withReader(StreamReader::trimHorizon));
      failuresOfRecord = 0;
    } else {
      pause(GAP_POLL_INTERVAL);
    }
  }

  private <T> T withReader(Function<StreamReader, T> call) {
    return context.host().readStream(trigger.definition().account(), trigger.stream(), call);
  }

  private void onReadFailure(RuntimeException failure) {
    ErrorType type =
        failure instanceof ServiceException error ? error.type() : ErrorType.SERVICE_UNAVAILABLE;
    if (state.state() == State.GAP || state.state() == State.ENDED) {
      // A gap must not be forgotten, and an ended stream expires after a day.
      pause(BACKOFF.delay(failures++));
    } else if (type == ErrorType.TRIMMED_DATA_ACCESS) {
      report(State.GAP, "Its stream has a gap, because records have expired. Run recover.");
      pause(GAP_POLL_INTERVAL);
    } else if (type == ErrorType.RESOURCE_NOT_FOUND) {
      retry("Its stream does not exist, and records may be lost. Run recover.");
    } else {
      failedReads++;
      // The unread records begin to age about now.
      state =
          state.withWaitingSince(
              Objects.requireNonNullElse(state.waitingSince(), context.host().clock().instant()));
      retry("Cannot read the stream: " + Failures.message(failure));
    }
  }

  private void onOutcome(Event event, Outcome outcome) {
    if (outcome instanceof Outcome.Processed) {
      int size = event.records().size();
      advanceTo(state.afterDelivery(event.records().get(size - 1).end(), size));
      if (ahead.isEmpty()) {
        pause(catchingUp || size == batchSize ? Duration.ZERO : BATCHING_PAUSE);
      } else {
        prepare(ahead.take());
      }
      batchSize = Math.min(trigger.definition().batchSize(), 2 * batchSize);
      return;
    }
    dropReadAhead();
    if (outcome instanceof Outcome.Failed failed) {
      onFunctionError(event, failed);
    } else if (outcome instanceof Outcome.Unreachable unreachable) {
      retry("Cannot reach the function: " + unreachable.reason() + ".");
    } else {
      retry("This server was too slow to send an event, and reads it again.");
    }
  }

  private void onFunctionError(Event event, Outcome.Failed failed) {
    if (failed.processed() > 0) {
      advanceTo(
          state.afterDelivery(
              event.records().get(failed.processed() - 1).end(), failed.processed()));
    }
    Event.Part first = event.records().get(failed.processed());
    state = state.withWaitingSince(first.time());
    batchSize = Math.max(1, (event.records().size() - failed.processed()) / 2);
    if (event.records().size() > 1) {
      report(State.RETRYING, "The function has failed on an event: " + failed.reason() + ".");
      pause(BACKOFF.initial());
      return;
    }
    failuresOfRecord++;
    String reason =
        "The function has failed on record "
            + first.sequenceNumber()
            + ": "
            + failed.reason()
            + ".";
    if (trigger.definition().deadLetterTable().isEmpty()
        || failuresOfRecord <= trigger.definition().retries()) {
      retry(reason);
    } else {
      giveUp(event, reason);
    }
  }

  private void giveUp(Event event, String reason) {
    try {
      context.deadLetters().put(trigger, event, reason);
      LOG.warn("{} has written a dead letter. {}", trigger.id(), reason);
      advanceTo(state.afterDeadLetter(event.records().get(0).end()));
      pause(Duration.ZERO);
    } catch (ServiceException e) {
      retry(
          reason
              + " Cannot write it to '"
              + trigger.definition().deadLetterTable()
              + "': "
              + e.getMessage());
    }
  }

  private void advanceTo(ShardState next) {
    state = next;
    failures = 0;
    failuresOfRecord = 0;
  }

  private void retry(String reason) {
    report(State.RETRYING, reason);
    pause(BACKOFF.delay(failures++));
  }

  private void report(State next, String reason) {
    if (state.state() != next) {
      LOG.warn("{} of table '{}': {}", trigger.id(), trigger.definition().table(), reason);
    }
    state = state.in(next, reason);
  }

  /** Drops the event. A retry reads it again. */
  private void pause(Duration duration) {
    memory.close();
    phase = new Waiting(context.host().clock().after(duration));
  }

  @Override
  public void close() {
    if (phase instanceof Calling calling) {
      calling.thread().cancel(true);
    }
    ahead.clear();
    memory.close();
  }
}
