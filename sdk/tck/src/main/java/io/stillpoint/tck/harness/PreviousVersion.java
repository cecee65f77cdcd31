package io.stillpoint.tck.harness;

import java.io.IOException;

/** An earlier release of a backend, on the database of a {@link BackendUnderTest}. */
public interface PreviousVersion {
  /** Opens an instance of the earlier release, and waits until it is serving. */
  BackendUnderTest.Instance open() throws IOException;

  /**
   * Returns whether both releases declare the same schema. The server may then roll an update back,
   * so the earlier release must read what this one writes.
   */
  boolean hasSameSchema() throws IOException;

  /**
   * Runs the bundle of <em>this</em> version on the database, refuses its request to upgrade the
   * schema, and stops it. Fails the test unless the bundle reports the refusal.
   *
   * @return false, the default, if the bundle cannot be run
   */
  default boolean refuseUpgrade() throws IOException {
    return false;
  }
}
