package io.stillpoint.backup.continuous;

import io.stillpoint.format.table.TableDefinition;
import java.time.Instant;

/**
 * The times, inclusive and in whole milliseconds, to which an archive can restore its table.
 *
 * @param folder the archive's folder in the store
 * @param table the definition at the latest time
 */
public record RecoveryWindow(
    String folder, TableDefinition table, Instant earliest, Instant latest) {
  public boolean contains(Instant time) {
    return !time.isBefore(earliest) && !time.isAfter(latest);
  }

  /** Returns the SOURCE parameter of a job that reads the table as of a time in this window. */
  public String source(Instant time) {
    return ArchiveTime.CODEC.encode(new ArchiveTime(time, folder)).utf8();
  }
}
