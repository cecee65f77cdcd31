package io.stillpoint.tck.harness;

import java.io.IOException;

/**
 * Supplies the backend for contract tests. Implement it on the test class, or on a class that
 * encloses the contracts as {@code @Nested} classes.
 */
@FunctionalInterface
public interface BackendSource {
  /** Creates an empty database for one test. */
  BackendUnderTest backend() throws IOException;
}
