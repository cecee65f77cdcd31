package io.stillpoint.backup.continuous;

import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.Position;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;

/** A complete backup or the end of an archive, as found in the store. */
public sealed interface RestoreSource permits RestoreSource.Backup, Archive {
  /**
   * Orders the sources of one table name, earliest first. The time decides only between backups
   * that overlapped.
   */
  Comparator<RestoreSource> ORDER =
      Comparator.comparing(RestoreSource::position, Position.ORDER)
          .thenComparing(RestoreSource::time);

  String folder();

  /** Returns the ID by which an operator chooses this source. */
  String id();

  TableDefinition table();

  Position position();

  /** Returns the time of the data, which a wrong clock may have supplied. */
  Instant time();

  /** Returns false for an archive whose first base copy is not complete. */
  boolean hasData();

  /** Returns whether this source has grown since a table was recovered from it. */
  default boolean isLaterThan(RestoreSummary recovered) {
    return recovered.precedes(time());
  }

  default long era() {
    return position().era();
  }

  default String deployment() {
    return position().deployment();
  }

  /** A complete backup with items of its own, unlike a system backup. */
  record Backup(String folder, BackupInfo info) implements RestoreSource {
    public Backup(BackupInfo info) {
      this(info.folder(), info);
    }

    @Override
    public String id() {
      return info.id();
    }

    @Override
    public TableDefinition table() {
      return info.table();
    }

    @Override
    public Position position() {
      return Objects.requireNonNull(info.requireOrigin().position());
    }

    @Override
    public Instant time() {
      return info.requireOrigin().time();
    }

    @Override
    public boolean hasData() {
      return true;
    }
  }
}
