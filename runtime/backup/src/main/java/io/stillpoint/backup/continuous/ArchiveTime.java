package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.RecordCodec;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Names a table's data as of one time in its archive. Jobs and system backups store it as text.
 *
 * @param folder the archive's folder in the store
 * @param horizon null to take the versions that the log has before the time. For a {@link Cut},
 *     takes those that are stamped before the time, and that the log has before the horizon
 */
record ArchiveTime(Instant time, String folder, @Nullable Instant horizon) {
  static final RecordCodec<ArchiveTime> CODEC =
      RecordCodec.json(
          "point in time",
          fields ->
              new ArchiveTime(
                  fields.required("time", ISO_TIME, ArchiveTime::time),
                  fields.required("folder", TEXT, ArchiveTime::folder),
                  fields.optional("horizon", ISO_TIME, ArchiveTime::horizon)));
}
