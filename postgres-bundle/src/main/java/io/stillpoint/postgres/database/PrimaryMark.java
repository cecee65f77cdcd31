package io.stillpoint.postgres.database;

import io.stillpoint.api.backend.Objection;
import io.stillpoint.support.config.Note;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a database's system identifier and the latest timeline that this server has seen, so
 * that it recognizes a former primary even after a restart. Thread-safe.
 */
public final class PrimaryMark {
  private static final Pattern FORMAT = Pattern.compile("system (-?\\d+) timeline (\\d{1,10})");

  /** A timeline of the PostgreSQL cluster that has this system identifier. */
  record Timeline(String system, long number) {}

  private final @Nullable Note note;
  private final boolean writable;
  private @Nullable Timeline unsaved;
  private volatile @Nullable DatabaseIdentity formerPrimary;

  /**
   * Creates a mark.
   *
   * @param note null to keep the mark only in memory
   * @param writable false to keep changes only in memory, as a trial of new settings must
   */
  public PrimaryMark(@Nullable Note note, boolean writable) {
    this.note = note;
    this.writable = writable;
  }

  synchronized Optional<Timeline> read() throws SQLException {
    if (note == null || unsaved != null) {
      return Optional.ofNullable(unsaved);
    }
    try {
      return note.read()
          .map(FORMAT::matcher)
          .filter(Matcher::matches)
          .map(text -> new Timeline(text.group(1), Long.parseLong(text.group(2))));
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), SqlErrors.IO_ERROR, e);
    }
  }

  /** Records a database's timeline durably, unless a later one of its cluster is recorded. */
  synchronized void advance(DatabaseIdentity seen) throws SQLException {
    if (read()
        .filter(known -> known.system().equals(seen.system()) && known.number() >= seen.timeline())
        .isPresent()) {
      return;
    }
    try {
      write(seen);
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), SqlErrors.IO_ERROR, e);
    }
  }

  /** Records the database that the last search refused as a former primary, or null for none. */
  void setFormerPrimary(@Nullable DatabaseIdentity refused) {
    formerPrimary = refused;
  }

  /** Returns the means to go back to the timeline of a former primary, if one is being refused. */
  public Optional<Objection> objection() {
    return Optional.ofNullable(formerPrimary).map(refused -> () -> write(refused));
  }

  private synchronized void write(DatabaseIdentity seen) throws IOException {
    if (note == null || !writable) {
      unsaved = new Timeline(seen.system(), seen.timeline());
    } else {
      note.write("system " + seen.system() + " timeline " + seen.timeline());
    }
  }
}
