package io.stillpoint.support.coordination;

import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Records the highest recovery epoch ever issued for a database. The marker is a file outside the
 * database, so restoring the database does not rewind it (COORD-7). Not thread-safe.
 */
public final class EpochMark {
  private static final Pattern FORMAT = Pattern.compile("epoch [1-9][0-9]{0,17}\n");

  private final Path file;

  /** Creates a marker. Neither the file nor its folder needs to exist yet. */
  public EpochMark(Path file) {
    this.file = Objects.requireNonNull(file, "file").toAbsolutePath();
  }

  /**
   * Returns the recorded epoch, or 0 if the file does not exist. Error messages include the remedy.
   *
   * @throws StreamCorruptedException if the file is malformed; guessing could issue an epoch twice
   */
  public long read() throws IOException {
    String text;
    try {
      text = Files.readString(file);
    } catch (NoSuchFileException e) {
      return 0;
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: check its owner and mode, and its disk.", e);
    }
    if (!FORMAT.matcher(text).matches()) {
      throw new StreamCorruptedException(
          file
              + " is damaged: write 'epoch N' and a newline to it, with N greater than any "
              + "previous value.");
    }
    return Long.parseLong(text.substring("epoch ".length(), text.length() - 1));
  }

  /** Replaces the recorded epoch atomically and durably. */
  public void write(long epoch) throws IOException {
    try {
      DurableFiles.replace(file, ("epoch " + epoch + "\n").getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw new IOException(
          file + " cannot be written: check its folder's owner, mode and free space.", e);
    }
  }
}
