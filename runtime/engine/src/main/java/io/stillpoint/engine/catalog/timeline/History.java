package io.stillpoint.engine.catalog.timeline;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.catalog.timeline.Timeline.Cause;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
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
 * <p>A server stamps a database only while it has exactly the registered stamp. A copy can
 * therefore get one stamp ahead of its original's last common one, but no further.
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

  public Timeline current() {
    return timelines.get(timelines.size() - 1);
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
      latest.values().remove(Collections.min(latest.values()));
    }
    return new History(identity, timelines, next, latest);
  }

  /**
   * Returns whether a database with this history has received a stamp, or has since replaced it.
   */
  public boolean continues(History earlier) {
    if (stamp.number() <= earlier.stamp.number()) {
      return stamp.equals(earlier.stamp);
    }
    return current().equals(earlier.current())
        ? earlier.marks.entrySet().stream().allMatch(this::hasMark)
        : knows(earlier.current().id());
  }

  private boolean hasMark(Map.Entry<String, Long> mark) {
    Long own = marks.get(mark.getKey());
    return own == null ? marks.size() == MAX_MARKS : own >= mark.getValue();
  }

  /**
   * Returns whether a metadata store that registers this history has been rolled back since it
   * registered another one. It has not if some server has already started a later timeline.
   */
  public boolean isBehind(History earlier) {
    if (!identity.equals(earlier.identity)) {
      return false;
    }
    return current().equals(earlier.current())
        ? !continues(earlier)
        : !knows(earlier.current().id()) && timelines.size() < MAX_TIMELINES;
  }

  /**
   * Returns whether a database has stamps that the current timeline left behind, as opposed to
   * being at an earlier point of it or of its ancestors.
   */
  public boolean hasAbandoned(History database) {
    Timeline timeline = current();
    if (timeline.equals(database.current())) {
      return false;
    } else if (timeline.cause() == Cause.ROLLBACK && timeline.parent() == null) {
      // The database was created empty, and the restore that it waited for has come after all.
      return !knows(database.current().id());
    }
    while (timeline != null && !database.current().id().equals(timeline.parent())) {
      timeline = find(timeline.parent()).orElse(null);
    }
    return timeline == null || database.stamp.number() > timeline.branchPoint();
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
