package io.stillpoint.tck.harness;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.support.snapshot.SnapshotListener;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A reusable implementation of {@link SnapshotHooks}. The backend's test code reports pause points,
 * fetches and drop attempts to it, or extends it to implement the backend's {@link
 * SnapshotListener}.
 */
public class StandardHooks implements SnapshotHooks, SnapshotListener {
  private final Set<PausePoint> points;
  private final Map<PausePoint, Pause> armed = new EnumMap<>(PausePoint.class);
  private final AtomicLong roundTrips = new AtomicLong();
  private final AtomicLong dropAttempts = new AtomicLong();
  private final AtomicBoolean failsNext = new AtomicBoolean();
  private final Function<TableId, Optional<CommitHold>> holds;
  private volatile int fetchSize;

  /**
   * Creates hooks for a backend that cannot block commits.
   *
   * @param points the pause points that the backend reports
   * @param fetchSize the backend's default fetch size
   */
  public StandardHooks(Set<PausePoint> points, int fetchSize) {
    this(points, fetchSize, table -> Optional.empty());
  }

  /**
   * Creates hooks for a backend that can block commits.
   *
   * @param points the pause points that the backend reports
   * @param fetchSize the backend's default fetch size
   * @param holds implements {@link SnapshotHooks#holdCommits}
   */
  public StandardHooks(
      Set<PausePoint> points, int fetchSize, Function<TableId, Optional<CommitHold>> holds) {
    this.points = Set.copyOf(points);
    this.fetchSize = fetchSize;
    this.holds = holds;
  }

  @Override
  public Optional<CommitHold> holdCommits(TableId table) {
    return holds.apply(table);
  }

  @Override
  public void fetchSize(int entries) {
    fetchSize = entries;
  }

  /** Returns the fetch size that the backend should use. */
  public int fetchSize() {
    return fetchSize;
  }

  @Override
  public long roundTrips() {
    return roundTrips.get();
  }

  @Override
  public Set<PausePoint> pausePoints() {
    return points;
  }

  @Override
  public synchronized Pause pauseAt(PausePoint point) {
    if (!points.contains(point)) {
      throw new UnsupportedOperationException("this backend cannot pause at " + point);
    }
    Pause pause = new Pause(point);
    armed.put(point, pause);
    return pause;
  }

  @Override
  public void failNextFetch() {
    failsNext.set(true);
  }

  /** Returns true once after each {@link #failNextFetch}. */
  public boolean shouldFailFetch() {
    return failsNext.getAndSet(false);
  }

  @Override
  public long dropAttempts() {
    return dropAttempts.get();
  }

  /** Reports that the backend reached a point, and blocks if a test requested a pause there. */
  public void reached(PausePoint point) {
    Pause pause;
    synchronized (this) {
      pause = armed.remove(point);
    }
    if (pause != null) {
      pause.hold();
    }
  }

  @Override
  public int pageEntries() {
    return fetchSize;
  }

  @Override
  public void afterDefinitionRead() {
    reached(PausePoint.AFTER_DEFINITION);
  }

  @Override
  public void beforeItems() {
    reached(PausePoint.BEFORE_ITEMS);
  }

  /** Counts a completed fetch. */
  public void recordFetch() {
    roundTrips.incrementAndGet();
  }

  /** Counts an attempt to drop data. */
  public void recordDropAttempt() {
    dropAttempts.incrementAndGet();
  }
}
