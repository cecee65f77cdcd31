package io.stillpoint.server.metadata;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;

/**
 * The cause of a {@code TransientException} if the metadata table has been deleted or emptied. The
 * store is then unavailable until an operator restores the database.
 */
public final class StoreLostException extends Exception {
  private static final long serialVersionUID = 1L;

  private StoreLostException() {
    super(null, null, false, false);
  }

  /** Returns the error for a table that "is missing", "is damaged" or "has been emptied". */
  static TransientException error(String finding) {
    return new TransientException(
        ("The hidden table that holds the metadata store %s. It had the table names, access keys"
                + " and jobs, so it is not created again. Restore the database. Without a"
                + " backup, make a new instance the home, restart, and run recover.")
            .formatted(finding),
        new StoreLostException());
  }

  /** Returns whether a failure reports a lost store. */
  public static boolean isCauseOf(StorageException failure) {
    return failure.getCause() instanceof StoreLostException;
  }
}
