package io.stillpoint.backup.continuous;

import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.Position;
import io.stillpoint.format.table.TableDefinition;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A complete backup or the end of an archive, as found in the store. */
public sealed interface RestoreSource permits RestoreSource.Backup, Archive {
  /**
   * Orders the sources of one table name, earliest first. Those without a position predate all
   * others. The time decides only among them, and between backups that overlapped.
   */
  Comparator<RestoreSource> ORDER =
      Comparator.comparing(RestoreSource::position, Comparator.nullsFirst(Position.ORDER))
          .thenComparing(RestoreSource::time);

  String folder();

  /** Returns the ID by which an operator chooses this source. */
  String id();

  TableDefinition table();

  /** Returns null if an earlier version wrote this source. */
  @Nullable Position position();

  /** Returns the time of the data, which a wrong clock may have supplied. */
  Instant time();

  /** Returns false for an archive whose first base copy is not complete. */
  boolean hasData();

  /** Returns the position's era, or 0 if there is none. */
  default long era() {
    Position position = position();
    return position == null ? 0 : position.era();
  }

  /** Returns the position's deployment, if there is one. */
  default Optional<String> deployment() {
    return Optional.ofNullable(position()).map(Position::deployment);
  }

  /** A complete backup. */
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
    public @Nullable Position position() {
      return info.requireOrigin().position();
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
