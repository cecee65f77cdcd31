package io.stillpoint.sqlite.database;

/**
 * Thrown when a stored value fails its checksum. The message names the table but contains no data.
 */
public final class CorruptEntryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptEntryException(String tableName) {
    super(
        "an entry of table '"
            + tableName
            + "' is damaged: the file was modified outside this server. Restore it from a backup.");
  }
}
