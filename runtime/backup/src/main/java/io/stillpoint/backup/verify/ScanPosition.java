package io.stillpoint.backup.verify;

import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.RecordCodec;
import org.jspecify.annotations.Nullable;

/**
 * Where the scan of a {@link Check} continues.
 *
 * @param from null at the start of the space
 */
public record ScanPosition(int space, @Nullable EntryKey from) {
  private static final FieldType<Integer> SPACE =
      TEXT.as("a space", Integer::valueOf, String::valueOf);

  static final RecordCodec<ScanPosition> CODEC =
      RecordCodec.positional(
          "verification position",
          "/",
          fields ->
              new ScanPosition(
                  fields.required("space", SPACE, ScanPosition::space),
                  fields.emptyIfNull("from", HEX_KEY, ScanPosition::from)));

  /** Stores a position as a string within another record. */
  public static final FieldType<ScanPosition> FIELD =
      TEXT.as(
          "a position",
          text -> CODEC.decode(Bytes.utf8(text)),
          position -> CODEC.encode(position).utf8());
}
