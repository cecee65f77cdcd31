package io.stillpoint.sqlite.snapshot;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * The parts of the snapshot implementation that tests can replace.
 *
 * @param pageBounds consulted each time a snapshot is opened
 */
public record SnapshotOptions(ReadViewFactory views, Supplier<PageBounds> pageBounds) {
  public SnapshotOptions {
    Objects.requireNonNull(views, "views");
    Objects.requireNonNull(pageBounds, "pageBounds");
  }

  public static SnapshotOptions standard() {
    return new SnapshotOptions(ReadViewFactory.standard(), () -> PageBounds.STANDARD);
  }

  PageBounds bounds() {
    return pageBounds.get();
  }
}
