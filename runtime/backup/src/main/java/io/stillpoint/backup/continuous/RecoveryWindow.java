package io.stillpoint.backup.continuous;

import io.stillpoint.format.table.TableDefinition;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * The times, inclusive and in whole milliseconds, to which an archive can restore its table.
 *
 * @param folder the archive's folder in the store
 * @param table the definition at the latest time
 * @param archivedUntil the table was idle from this time to the latest one
 */
public record RecoveryWindow(
    String folder, TableDefinition table, Instant earliest, Instant latest, Instant archivedUntil) {
  /** Returns the window that has only the end of a source, which must be an archive. */
  public static RecoveryWindow endOf(RestoreSource source) {
    Archive archive = (Archive) source;
    return new RecoveryWindow(
        archive.folder(),
        archive.table(),
        archive.latest(),
        archive.latest(),
        archive.archivedUntil());
  }

  public boolean contains(Instant time) {
    return !time.isBefore(earliest) && !time.isAfter(latest);
  }

  /** Returns the SOURCE parameter of a job that reads the table as of a time in this window. */
  public String source(Instant time) {
    // Only up to this time can no record be added, so that a resumed job reads the same items.
    Instant stable = Collections.min(List.of(time, archivedUntil));
    return ArchiveTime.CODEC.encode(new ArchiveTime(stable, folder)).utf8();
  }
}
