package io.stillpoint.postgres.database;

/** Signals that an open database has returned to an older schema, and must be opened again. */
public final class OutdatedSchemaException extends DatabaseException {
  private static final long serialVersionUID = 1L;

  OutdatedSchemaException(Address address, int version) {
    super(
        "The %s has returned to schema version %d, as after a restore."
            .formatted(address.location(), version),
        true,
        null);
  }
}
