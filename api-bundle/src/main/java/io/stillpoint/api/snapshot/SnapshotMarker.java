package io.stillpoint.api.snapshot;

import java.util.Objects;

/**
 * Identifies a snapshot's instant in the database's own terms. It is displayed but never parsed.
 *
 * @param kind the type of marker, such as {@code pg_current_snapshot}
 * @param text the marker's value
 */
public record SnapshotMarker(String kind, String text) {
  public SnapshotMarker {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(text, "text");
  }
}
