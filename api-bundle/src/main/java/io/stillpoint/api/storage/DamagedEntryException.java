package io.stillpoint.api.storage;

import io.stillpoint.api.error.InternalException;
import java.util.Objects;

/**
 * Thrown for one stored entry that fails a checksum. Nothing was changed.
 *
 * <p>The engine checks its own checksums, so a backend needs none. One that keeps some should throw
 * this: unlike another {@link InternalException}, it does not count against the backend's version.
 * A {@linkplain StorageEngine#range page} that already has entries should end before the damaged
 * one instead. Since contract 1.2.
 */
public final class DamagedEntryException extends InternalException {
  private static final long serialVersionUID = 1L;

  private final transient ReadKey address;

  /** Creates an exception whose message leaves out the key, which is a client's data. */
  public DamagedEntryException(ReadKey address) {
    super(
        "%s of the table with the ID %s is damaged. See health:check."
            .formatted(describe(address.space()), address.table()));
    this.address = Objects.requireNonNull(address, "address");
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
}
