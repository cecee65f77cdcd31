package io.stillpoint.engine.deployment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.deployment.timeline.Timeline;
import io.stillpoint.engine.time.EngineClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Tells features what this server knows about timelines. A timeline is one unbroken history of a
 * database; a rollback starts a new one that branches off its parent. Methods do not block unless
 * they say so.
 */
@Component(service = KnownTimelines.class)
public final class KnownTimelines {
  private final BackendDirectory backends;
  private final Timelines timelines;
  private final Instant started;

  @Activate
  public KnownTimelines(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference Timelines timelines) {
    this.backends = backends;
    this.timelines = timelines;
    started = clock.instant();
  }

  /** Makes the framework stop the writers that use this component before the last stamp. */
  @Reference
  void stopBefore(TimelineMonitor monitor) {}

  /** Returns whether a time precedes this server's start, so that it may have missed a rollback. */
  public boolean isBeforeStart(Instant time) {
    return time.isBefore(started);
  }

  /** Returns whether the home's timeline began before this server's start. */
  public boolean isHomeFromBeforeStart() {
    return timelines
        .homeHistory()
        .filter(home -> isBeforeStart(home.current().started()))
        .isPresent();
  }

  /** Like {@link #awaitsAcknowledgment}, for the home. */
  public boolean homeAwaitsAcknowledgment() {
    return timelines.unacknowledgedHomeRollback().isPresent();
  }

  /** Returns the ID of an instance's current timeline, or null if it has none. */
  public @Nullable String current(String instance) {
    return timelines.history(instance).map(history -> history.current().id()).orElse(null);
  }

  /** Returns whether an instance was rolled back, and no operator has acknowledged that yet. */
  public boolean awaitsAcknowledgment(String instance) {
    return timelines.unacknowledgedRollback(instance).isPresent();
  }

  /**
   * Returns the home's current timeline, for work to record as it is accepted; null if it has none.
   */
  public @Nullable String home() {
    return timelines.homeHistory().map(history -> history.current().id()).orElse(null);
  }

  /**
   * Like {@link #home}, but also knows a timeline that another server has just begun. Blocks, and
   * fails as {@link Metadata} does, also until a recent rollback has its timeline.
   */
  public @Nullable String readHome() {
    return timelines.readHomeHistory().map(history -> history.current().id()).orElse(null);
  }

  /**
   * Returns whether the metadata store was rolled back after it accepted some work. If so, that
   * work may have ended or been canceled in the part that is lost. Blocks, and fails as {@link
   * Metadata} does.
   *
   * @param acceptedOn what {@link #home} returned at the time
   */
  public boolean wasHomeRolledBackSince(@Nullable String acceptedOn) {
    return acceptedOn != null
        && timelines
            .readHomeHistory()
            .filter(
                history -> history.knows(acceptedOn) && !history.current().id().equals(acceptedOn))
            .isPresent();
  }

  /**
   * Starts a timeline on the home, after a rollback that no server has witnessed. Blocks, and fails
   * as {@link Metadata} does.
   *
   * @param timeline what {@link #home} returned before the evidence was read. If several servers
   *     report it, only one timeline starts
   */
  public void reportHomeRollback(String timeline, Deadline deadline) {
    timelines.reportHomeRollback(timeline, deadline);
  }

  /** Returns whether a timeline is in an instance's history, which overrules all saved states. */
  public boolean isKnown(String timeline) {
    return histories()
        .flatMap(history -> history.timelines().stream())
        .anyMatch(each -> each.id().equals(timeline));
  }

  /**
   * Returns the IDs of the timelines from which the current ones do not descend.
   *
   * @param saved the abandoned timelines according to the backup store. This server overrules them
   *     for the instances that it has verified
   */
  public Set<String> abandoned(Set<String> saved) {
    Set<String> abandoned = new HashSet<>(saved);
    histories().forEach(history -> update(abandoned, history));
    return abandoned;
  }

  /** Like {@link #abandoned}, but also returns the ancestors of the current timelines. */
  public Set<String> superseded(Set<String> saved) {
    Set<String> superseded = new HashSet<>(saved);
    histories()
        .flatMap(
            history -> history.timelines().stream().filter(each -> !each.equals(history.current())))
        .forEach(timeline -> superseded.add(timeline.id()));
    return superseded;
  }

  /** Returns whether this server knows that another timeline has replaced the given one. */
  public boolean isSuperseded(String timeline) {
    return superseded(Set.of()).contains(timeline);
  }

  private Stream<History> histories() {
    return backends.instances().stream()
        .flatMap(instance -> timelines.history(instance.name()).stream());
  }

  /**
   * Follows the parents from the current timeline, and marks the timelines that this skips as
   * abandoned. One without a parent began on an empty database and competes with none, so the walk
   * starts again at the timeline before it.
   */
  private static void update(Set<String> abandoned, History history) {
    List<Timeline> newestFirst = new ArrayList<>(history.timelines());
    Collections.reverse(newestFirst);
    String ancestor = null;
    for (Timeline timeline : newestFirst) {
      if (ancestor == null || ancestor.equals(timeline.id())) {
        abandoned.remove(timeline.id());
        ancestor = timeline.parent();
      } else {
        abandoned.add(timeline.id());
      }
    }
  }
}
