package io.stillpoint.support.lifecycle;

/** The server's order not to initialize an empty database, because it expects data there. */
@FunctionalInterface
public interface CreationRefusal {
  /**
   * Records that the database is indeed empty, so that {@code recover} offers to start over.
   * Returns the reason with which the session must now fail.
   */
  String recordEmptyDatabase();
}
