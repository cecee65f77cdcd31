package io.stillpoint.support.coordination;

import io.stillpoint.support.config.Note;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Records the highest recovery epoch ever issued for a database. The mark is outside the database,
 * so restoring the database does not rewind it (COORD-7). Not thread-safe.
 */
public record EpochMark(Note note) {
  private static final Pattern FORMAT = Pattern.compile("epoch [1-9][0-9]{0,17}\n");

  /** Creates a mark in a file of its own. */
  public EpochMark(Path file) {
    this(new Note.InFile(file.toAbsolutePath()));
  }

  /**
   * Returns the recorded epoch, or 0 if there is none.
   *
   * @throws StreamCorruptedException if the mark is malformed; guessing could issue an epoch twice
   */
  public long read() throws IOException {
    String text = note.read().orElse(null);
    if (text == null) {
      return 0;
    } else if (!FORMAT.matcher(text).matches()) {
      throw new StreamCorruptedException("The record of the recovery epoch is damaged.");
    }
    return Long.parseLong(text.substring("epoch ".length()).strip());
  }

  /** Replaces the recorded epoch atomically and durably. */
  public void write(long epoch) throws IOException {
    note.write("epoch " + epoch + "\n");
  }

  /** Records a number that no token carries, and that a power failure may therefore undo. */
  public void writeWithoutSync(long number) throws IOException {
    note.writeWithoutSync("epoch " + number + "\n");
  }
}
