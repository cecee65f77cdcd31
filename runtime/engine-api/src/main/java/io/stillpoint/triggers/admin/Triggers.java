package io.stillpoint.triggers.admin;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Manages the stream triggers of all accounts (DEV-3). Methods block and throw {@link
 * AdminException}. Thread-safe.
 */
@ProviderType
public interface Triggers {
  /**
   * What an operator defines. No component is null.
   *
   * @param url receives each event as a POST request
   * @param secret a reference to the bearer token of those requests, or empty
   * @param batchSize the most records in an event, from 1 to 10,000
   * @param timeout how long the function may take for an event; at most 15 minutes
   * @param deadLetterTable the account's table for records that keep failing; empty to retry
   *     forever
   * @param retries how often a record is sent again before it goes to that table
   * @param filters Lambda's patterns, of which a record must match one; empty to send every record.
   *     {@link #create} also takes the JSON of FilterCriteria, and keeps its patterns
   * @param batchingWindow how long a record may wait for an event to fill; at most 5 minutes
   * @param concurrency the most calls that each server makes to the URL at once, for all its
   *     triggers together. The lowest limit among them applies. If none has one, there is no limit,
   *     except that a development server makes one call at a time
   */
  record Definition(
      String account,
      String table,
      String url,
      String secret,
      int batchSize,
      Duration timeout,
      String deadLetterTable,
      int retries,
      List<String> filters,
      Duration batchingWindow,
      Optional<Integer> concurrency) {
    public Definition {
      filters = List.copyOf(filters);
    }

    public Definition withFilters(List<String> changed) {
      return new Definition(
          account,
          table,
          url,
          secret,
          batchSize,
          timeout,
          deadLetterTable,
          retries,
          changed,
          batchingWindow,
          concurrency);
    }
  }

  /**
   * A function's latest failure.
   *
   * @param text one short line, with the function's own type and message if it gave any. It can
   *     quote items
   */
  record LastError(Instant time, String text) {}

  /** Where in its stream a trigger begins. */
  sealed interface Start {
    /** After the writes that have been acknowledged. */
    record Latest() implements Start {}

    /** At the oldest record that the stream has. */
    record TrimHorizon() implements Start {}

    record AtTime(Instant time) implements Start {}
  }

  /**
   * What a shard is doing. A trigger has the last of its shards' states in this order. The names
   * are stored.
   */
  enum State implements JobState {
    /** The stream was disabled or its table deleted, and all its records were delivered. */
    ENDED,
    FOLLOWING,
    RETRYING,
    /**
     * Records have expired. Nothing is delivered until an operator skips them with {@code recover}.
     */
    GAP;

    @Override
    public Stage stage() {
      return this == ENDED || this == GAP ? Stage.HALTED : Stage.CONTINUOUS;
    }
  }

  /**
   * A trigger as of its last checkpoint.
   *
   * @param id also that of its job
   * @param filtered the records that no filter has matched
   * @param lag the age of the oldest record that has been read but not delivered; zero without one.
   *     While no server runs the trigger, at least the time since one did
   * @param problem what an operator should know, or empty
   * @param lastError stays after the function has recovered
   */
  record Summary(
      String id,
      Definition definition,
      State state,
      long delivered,
      long filtered,
      long deadLetters,
      Duration lag,
      Optional<String> problem,
      Optional<LastError> lastError) {
    /** Returns what an operator who may not read items may see. */
    public Summary withoutItemData() {
      return new Summary(
          id, definition, state, delivered, filtered, deadLetters, lag, problem, Optional.empty());
    }
  }

  /** Creates a trigger on a table's enabled stream, and returns its ID. */
  String create(Definition definition, Start start);

  /**
   * Returns the definition in the stored form of a trigger, which disaster recovery finds. Does not
   * block.
   */
  Definition decode(String stored);

  /** Returns all triggers, oldest first. */
  List<Summary> list();

  /** Ends a trigger. An event that is on its way may still arrive. */
  void delete(String id);
}
