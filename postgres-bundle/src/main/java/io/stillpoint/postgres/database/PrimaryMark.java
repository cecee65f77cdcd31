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
  private final Note confirmation;
  private final boolean writable;
  private @Nullable Timeline unsaved;
  private volatile @Nullable Objection objection;

  /** Creates a mark that shares no confirmation with others. */
  public PrimaryMark(@Nullable Note note, boolean writable) {
    this(note, Note.inMemory(), writable);
  }

  /**
   * Creates a mark.
   *
   * @param note null to keep the mark only in memory
   * @param confirmation names the primary that an operator has confirmed. A server's instances
   *     share it, because a failover concerns every database on a host
   * @param writable false to keep changes only in memory, as a trial of new settings must
   */
  public PrimaryMark(@Nullable Note note, Note confirmation, boolean writable) {
    this.note = note;
    this.confirmation = confirmation;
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

  /** Objects to a database that lacks what the mark records. Overruling replaces the mark. */
  void objectToLoss(DatabaseIdentity refused) {
    objection = () -> write(refused);
  }

  /** Objects to a primary that a silent host may have replaced. Overruling confirms it. */
  void objectUntilConfirmed(DatabaseIdentity refused, String risk) {
    objection =
        new Objection() {
          @Override
          public void overrule() throws IOException {
            confirmation.write(confirmationOf(refused));
          }

          @Override
          public Optional<String> risk() {
            return Optional.of(risk);
          }
        };
  }

  /** Returns whether an operator has confirmed this primary, for any instance on this server. */
  boolean isConfirmed(DatabaseIdentity primary) throws SQLException {
    try {
      return confirmation.read().equals(Optional.of(confirmationOf(primary)));
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), SqlErrors.IO_ERROR, e);
    }
  }

  /** Ends with a restart of the primary, during which another host may have been promoted. */
  private static String confirmationOf(DatabaseIdentity primary) {
    return "system %s timeline %s started %s"
        .formatted(primary.system(), primary.timeline(), primary.started());
  }

  void withdrawObjection() {
    objection = null;
  }

  /** Returns the means to use the primary that the last search refused, if an operator may. */
  public Optional<Objection> objection() {
    return Optional.ofNullable(objection);
  }

  private synchronized void write(DatabaseIdentity seen) throws IOException {
    if (note == null || !writable) {
      unsaved = new Timeline(seen.system(), seen.timeline());
    } else {
      note.write("system " + seen.system() + " timeline " + seen.timeline());
    }
  }
}
