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
}
