package io.stillpoint.backup.continuous;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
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

  /** Returns the window of all that an archive still has, even beyond its recovery period. */
  public static RecoveryWindow wholeOf(RestoreSource source) {
    Archive archive = (Archive) source;
    return new RecoveryWindow(
        archive.folder(),
        archive.table(),
        archive.cycles().get(0).ready(),
        archive.latest(),
        archive.archivedUntil());
  }

  /** Returns whether the table was deleted, so that the latest time has all of its writes. */
  public boolean isFinal() {
    return table.status() == TableStatus.DELETING;
  }

  public boolean contains(Instant time) {
    return !time.isBefore(earliest) && !time.isAfter(latest);
  }

  /** Returns the SOURCE parameter of a job that reads the table as of a time in this window. */
  public String source(Instant time) {
    return ArchiveTime.CODEC.encode(new ArchiveTime(stable(time), folder, null)).utf8();
  }

  /** Like {@link #source(Instant)}, for the table's part of a cut. */
  public String source(Cut cut) {
    ArchiveTime point = new ArchiveTime(stable(cut.time()), folder, stable(cut.horizon()));
    return ArchiveTime.CODEC.encode(point).utf8();
  }

  /** Returns whether a job's SOURCE parameter names this archive's part of any cut. */
  public boolean isCutSource(String source) {
    ArchiveTime point = ArchiveTime.CODEC.decode(Bytes.utf8(source));
    return point.folder().equals(folder) && point.horizon() != null;
  }

  /** Limits a time to where no record can be added, so that a resumed job reads the same items. */
  Instant stable(Instant time) {
    return Collections.min(List.of(time, archivedUntil));
  }
}
