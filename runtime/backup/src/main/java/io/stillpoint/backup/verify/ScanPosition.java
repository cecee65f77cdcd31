package io.stillpoint.backup.verify;

import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.INT;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.codec.FieldType;
import org.jspecify.annotations.Nullable;

/**
 * Where the scan of a {@link Check} continues.
 *
 * @param from null at the start of the space
 */
public record ScanPosition(int space, @Nullable EntryKey from) {
  /** Stores a position within another record. */
  public static final FieldType<ScanPosition> FIELD =
      FieldType.objectOf(fields ->
          new ScanPosition(
              fields.required("space", INT, ScanPosition::space),
              fields.optional("from", HEX_KEY, ScanPosition::from)));
}
