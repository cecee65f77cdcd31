package io.stillpoint.api.storage;

import io.stillpoint.api.error.InternalException;
import java.util.Objects;

/**
 * Thrown for one stored entry that fails a checksum. Nothing was changed.
 *
 * <p>The engine checks its own checksums, so a backend needs none. One that keeps some should throw
 * this: unlike another {@link InternalException}, it counts against the backend's version only if
 * that has written the entry. A {@linkplain StorageEngine#range page} that already has entries
 * should end before the damaged one instead. Since contract 1.2.
 */
public final class DamagedEntryException extends InternalException {
  private static final long serialVersionUID = 1L;

  private final transient ReadKey address;
  private final transient WriteId writeId;

  /** Creates an exception whose message leaves out the key, which is a client's data. */
  public DamagedEntryException(ReadKey address, WriteId writeId) {
    super(
        "%s of the table with the ID %s is damaged; see the health check 'checksums'."
            .formatted(describe(address.space()), address.table()));
    this.address = Objects.requireNonNull(address, "address");
    this.writeId = Objects.requireNonNull(writeId, "writeId");
  }

  private static String describe(int space) {
    if (space == Spaces.ITEMS) {
      return "An item";
    } else if (space == Spaces.PENDING || space == Spaces.STREAM) {
      return "The change log";
    }
    return Spaces.isIndex(space) ? "An index entry" : "An entry";
  }

  public ReadKey address() {
    return address;
  }

  /** Returns the ID that is stored with the entry. */
  public WriteId writeId() {
    return writeId;
  }
}
