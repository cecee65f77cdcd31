package io.stillpoint.engine.deployment.timeline;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.timeline.Timeline.Cause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An instance's identity, its timelines and its latest stamp. The database holds one copy, and the
 * metadata store registers another.
 *
 * <p>A stamp is a number that servers write to the database from time to time, and then register.
 * They stamp a database only while it has exactly the registered stamp. If a database and its copy
 * both have stamp 7, each may get a stamp 8. But only one of those is registered, and the other
 * database is never stamped again.
 *
 * @param identity random; stays the same for as long as the metadata store knows the instance
 * @param timelines the last {@value #MAX_TIMELINES}, abandoned ones included. The last is the
 *     current one, and supersedes the others
 * @param marks by server ID, the number of the last stamp that each of the {@value #MAX_MARKS}
 *     latest servers has written. They reveal a rollback even after others have stamped past its
 *     end
 */
public record History(
    String identity, List<Timeline> timelines, Stamp stamp, Map<String, Long> marks) {
  private static final int MAX_TIMELINES = 100;
  private static final int MAX_MARKS = 32;

  static final Layout<History> LAYOUT =
      fields ->
          new History(
              fields.required("identity", TEXT, History::identity),
              fields.required("timelines", listOf(objectOf(Timeline.LAYOUT)), History::timelines),
              fields.inline(Stamp.LAYOUT, History::stamp),
              fields.required("marks", mapOf(LONG), History::marks));

  static final RecordCodec<History> CODEC = RecordCodec.json("instance history", LAYOUT);

  /**
   * A point in a history.
   *
   * @param number increases with each stamp, also from one timeline to the next
   * @param nonce random, which tells apart the stamps that two copies got under one number
   */
  public record Stamp(long number, String nonce) {
    private static final Layout<Stamp> LAYOUT =
        fields ->
            new Stamp(
                fields.required("stamp", LONG, Stamp::number),
                fields.required("nonce", TEXT, Stamp::nonce));

    private static Stamp after(long number) {
      return new Stamp(number + 1, randomId());
    }
  }

  public History {
    timelines = List.copyOf(timelines);
    marks = Map.copyOf(marks);
  }

  /** Starts the history of a new instance. */
  public static History first(Instant now) {
    Timeline first = new Timeline(randomId(), null, 0, Cause.FIRST_USE, now);
    return new History(randomId(), List.of(first), Stamp.after(0), Map.of());
  }

  /** Returns this history as that of another database, so that the original cannot pass for it. */
  public History withNewIdentity() {
    return new History(randomId(), timelines, Stamp.after(stamp.number()), marks);
  }

  public Timeline current() {
    return timelines.getLast();
  }

  /** Returns whether a timeline is the current one, or one that the current one supersedes. */
  public boolean knows(String timeline) {
    return find(timeline).isPresent();
  }

  /** Returns this history with the next stamp, as a server writes it. */
  public History next(String server) {
    Stamp next = Stamp.after(stamp.number());
    Map<String, Long> latest = new HashMap<>(marks);
    latest.put(server, next.number());
    if (latest.size() > MAX_MARKS) {
      Long oldestMark = Collections.min(latest.values());
      latest.values().remove(oldestMark);
    }
    return new History(identity, timelines, next, latest);
  }

  /**
   * Returns whether this history includes everything in an earlier one, or has a timeline that
   * supersedes it. If not, the database was rolled back or is a copy.
   */
  public boolean continues(History earlier) {
    if (stamp.number() <= earlier.stamp.number()) {
      // Not newer, so it must be at the very same point.
      return stamp.equals(earlier.stamp);
    }
    if (current().equals(earlier.current())) {
      // A higher number proves little: other servers may have stamped it since a rollback.
      return earlier.marks.entrySet().stream().allMatch(this::hasMark);
    }
    return knows(earlier.current().id());
  }

  private boolean hasMark(Map.Entry<String, Long> mark) {
    Long own = marks.get(mark.getKey());
    return own == null ? mayHaveEvicted(mark.getValue()) : own >= mark.getValue();
  }

  /** If so, a missing mark is no evidence of a rollback. The oldest marks are evicted first. */
  private boolean mayHaveEvicted(long mark) {
    return marks.size() == MAX_MARKS && mark < Collections.min(marks.values());
  }

  /**
   * Returns whether a metadata store that registers this history has been rolled back since it
   * registered another one. It has not if some server has already started a later timeline.
   */
  public boolean isBehind(History earlier) {
    if (!identity.equals(earlier.identity)) {
      return false;
    }
    if (current().equals(earlier.current())) {
      return !continues(earlier);
    }
    return !knows(earlier.current().id()) && !mayHaveEvictedTimelineOf(earlier);
  }

  /**
   * If so, an unknown timeline is no evidence of a rollback. Stamp numbers grow from one timeline
   * to the next, so a timeline can have been evicted only if this history has a higher one.
   */
  private boolean mayHaveEvictedTimelineOf(History earlier) {
    return timelines.size() == MAX_TIMELINES && stamp.number() > earlier.stamp.number();
  }

  /**
   * Returns whether a database has stamps that the current timeline left behind, as opposed to
   * being at an earlier point of it or of its ancestors.
   */
  public boolean hasAbandoned(History database) {
    Timeline timeline = current();
    if (timeline.equals(database.current())) {
      return false;
    }
    boolean startedOnEmptyDatabase =
        timeline.cause() == Cause.ROLLBACK && timeline.parent() == null;
    if (startedOnEmptyDatabase) {
      // An operator recreated the database, and has now restored a dump into it. Any timeline that
      // the instance once had is a valid dump.
      return !knows(database.current().id());
    }
    // Without such an ancestor, the database is on a branch that does not lead to the present.
    return ancestorThatBranchedFrom(database.current())
        .map(child -> database.stamp.number() > child.branchPoint())
        .orElse(true);
  }

  /** Searches the current timeline and its ancestors for the direct child of a timeline. */
  private Optional<Timeline> ancestorThatBranchedFrom(Timeline parent) {
    Timeline timeline = current();
    while (timeline != null && !parent.id().equals(timeline.parent())) {
      timeline = find(timeline.parent()).orElse(null);
    }
    return Optional.ofNullable(timeline);
  }

  /**
   * Starts a timeline that supersedes this history, from the state of a database.
   *
   * @param database null if the database has no stamp
   */
  public History branch(@Nullable History database, Cause cause, Instant now) {
    List<Timeline> all = new ArrayList<>(timelines);
    long last = stamp.number();
    if (database == null) {
      all.add(new Timeline(randomId(), null, 0, cause, now));
    } else {
      database.timelines.stream().filter(each -> !knows(each.id())).forEach(all::add);
      long branchPoint = database.stamp.number();
      all.add(new Timeline(randomId(), database.current().id(), branchPoint, cause, now));
      last = Math.max(last, branchPoint);
    }
    return new History(
        identity,
        all.subList(Math.max(0, all.size() - MAX_TIMELINES), all.size()),
        Stamp.after(last),
        Map.of());
  }

  private Optional<Timeline> find(@Nullable String id) {
    return timelines.stream().filter(timeline -> timeline.id().equals(id)).findAny();
  }

  private static String randomId() {
    return UUID.randomUUID().toString();
  }
}
