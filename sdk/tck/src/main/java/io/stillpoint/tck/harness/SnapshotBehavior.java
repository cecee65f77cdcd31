package io.stillpoint.tck.harness;

import java.util.Objects;
import java.util.Set;

/**
 * Declares a backend's choices where the snapshot contract allows several behaviors. The TCK
 * verifies each declaration, including the defaults. Immutable.
 */
public final class SnapshotBehavior {
  /** The permitted ways for an interrupted stream to end (CONF-6). */
  public enum Ending {
    /** The stream returns all of its items. */
    COMPLETE,
    /** The stream throws {@code SnapshotExpiredException} once. */
    ONE_ERROR
  }

  private final boolean supported;
  private final boolean observable;
  private final boolean keyOrdered;
  private final Set<PausePoint> writersWaitAt;
  private final Ending onDelete;
  private final Ending onIndexDrop;
  private final Ending onStop;

  private SnapshotBehavior(boolean supported, Builder builder) {
    this.supported = supported;
    observable = builder.observable;
    keyOrdered = builder.keyOrdered;
    writersWaitAt = builder.writersWaitAt;
    onDelete = builder.onDelete;
    onIndexDrop = builder.onIndexDrop;
    onStop = builder.onStop;
  }

  /** Starts the declaration for a backend with snapshots. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the declaration for a backend without snapshots. */
  public static SnapshotBehavior unsupported() {
    return new SnapshotBehavior(false, builder());
  }

  /** Returns whether the backend has snapshots. If not, the other values are meaningless. */
  public boolean supported() {
    return supported;
  }

  /** Returns whether instances provide {@link SnapshotHooks}. */
  public boolean observable() {
    return observable;
  }

  /** Returns whether items arrive in key order. */
  public boolean keyOrdered() {
    return keyOrdered;
  }

  /** Returns the points at which a paused open call blocks writers. */
  public Set<PausePoint> writersWaitAt() {
    return writersWaitAt;
  }

  /** Returns how an open stream ends when its table is deleted. */
  public Ending onDelete() {
    return onDelete;
  }

  /** Returns how an open stream ends when an index is dropped. */
  public Ending onIndexDrop() {
    return onIndexDrop;
  }

  /** Returns how an open stream ends when the instance stops. */
  public Ending onStop() {
    return onStop;
  }

  /** Collects the choices that differ from the defaults. Not thread-safe. */
  public static final class Builder {
    private boolean observable;
    private boolean keyOrdered;
    private Set<PausePoint> writersWaitAt = Set.of();
    private Ending onDelete = Ending.COMPLETE;
    private Ending onIndexDrop = Ending.COMPLETE;
    private Ending onStop = Ending.ONE_ERROR;

    private Builder() {}

    /**
     * Declares that instances provide {@link SnapshotHooks}. Otherwise the checks that need them
     * are skipped.
     */
    public Builder withHooks() {
      observable = true;
      return this;
    }

    /** Declares that items arrive in key order (SNAP-5). */
    public Builder keyOrdered() {
      keyOrdered = true;
      return this;
    }

    /**
     * Declares where a paused open call blocks writes or definition changes (CONF-2). Default:
     * nowhere.
     */
    public Builder writersWaitAt(PausePoint... points) {
      writersWaitAt = Set.of(points);
      return this;
    }

    /** Declares how an open stream ends when its table is deleted. Default: COMPLETE. */
    public Builder onDelete(Ending ending) {
      onDelete = Objects.requireNonNull(ending, "ending");
      return this;
    }

    /** Declares how an open stream ends when an index is dropped. Default: COMPLETE. */
    public Builder onIndexDrop(Ending ending) {
      onIndexDrop = Objects.requireNonNull(ending, "ending");
      return this;
    }

    /** Declares how an open stream ends when the instance stops. Default: ONE_ERROR. */
    public Builder onStop(Ending ending) {
      onStop = Objects.requireNonNull(ending, "ending");
      return this;
    }

    public SnapshotBehavior build() {
      return new SnapshotBehavior(true, this);
    }
  }
}
