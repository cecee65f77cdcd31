package io.stillpoint.postgres.database;

import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a database's system identifier and the latest timeline that this server has seen, so
 * that it recognizes a former primary even after a restart. The file is read each time, because an
 * operator deletes it to accept an earlier timeline. Not thread-safe.
 */
public final class PrimaryMark {
  private static final Pattern FORMAT = Pattern.compile("system (-?\\d+) timeline (\\d{1,10})\n");

  /** A timeline of the PostgreSQL cluster that has this system identifier. */
  record Timeline(String system, long number) {}

  private final @Nullable Path file;
  private final boolean writable;
  private @Nullable Timeline unsaved;

  /**
   * Creates a mark. Neither the file nor its folder needs to exist yet.
   *
   * @param file null to keep the mark only in memory
   * @param writable false to keep changes only in memory, as a trial of new settings must
   */
  public PrimaryMark(@Nullable Path file, boolean writable) {
    this.file = file;
    this.writable = writable;
  }

  Optional<Timeline> read() throws SQLException {
    if (file == null || unsaved != null) {
      return Optional.ofNullable(unsaved);
    }
    Matcher text;
    try {
      text = FORMAT.matcher(Files.readString(file));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw failure("cannot be read: check its owner and mode, and its disk", e);
    }
    if (!text.matches()) {
      throw failure("is damaged: make sure that no former primary is running, and delete it", null);
    }
    return Optional.of(new Timeline(text.group(1), Long.parseLong(text.group(2))));
  }

  /** Records a database's timeline durably, unless a later one of its cluster is recorded. */
  void advance(DatabaseIdentity seen) throws SQLException {
    if (read()
        .filter(known -> known.system().equals(seen.system()) && known.number() >= seen.timeline())
        .isPresent()) {
      return;
    }
    if (file == null || !writable) {
      unsaved = new Timeline(seen.system(), seen.timeline());
      return;
    }
    String text = "system " + seen.system() + " timeline " + seen.timeline() + "\n";
    try {
      DurableFiles.replace(file, text.getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw failure("cannot be written: check its folder's owner, mode and free space", e);
    }
  }

  /** Tells the operator how to make the server forget the mark. */
  String howToForget() {
    return file == null ? "restart the server" : "delete " + file;
  }

  private SQLException failure(String problem, @Nullable IOException cause) {
    return new SQLException(file + " " + problem, SqlErrors.IO_ERROR, cause);
  }
}
