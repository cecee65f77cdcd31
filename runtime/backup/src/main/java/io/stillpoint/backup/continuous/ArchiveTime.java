package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.RecordCodec;
import java.time.Instant;

/**
 * Names a table's data as of one time in its archive. Jobs and system backups store it as text.
 *
 * @param folder the archive's folder in the store
 */
record ArchiveTime(Instant time, String folder) {
  static final RecordCodec<ArchiveTime> CODEC =
      RecordCodec.json(
          "point in time",
          fields ->
              new ArchiveTime(
                  fields.required("time", ISO_TIME, ArchiveTime::time),
                  fields.required("folder", TEXT, ArchiveTime::folder)));
}
