package io.stillpoint.support.coordination;

import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The highest epoch that was ever issued for a database, in a file outside it, which a restore of
 * the database alone does not rewind (COORD-7). For backends; one user at a time.
 */
public final class EpochMark {
  private static final Pattern FORM = Pattern.compile("epoch [1-9][0-9]{0,17}\n");

  private final Path file;

  /**
   * @param file need not be there yet, nor its folder
   */
  public EpochMark(Path file) {
    this.file = Objects.requireNonNull(file, "file").toAbsolutePath();
  }

  /**
   * Reads it; 0 if there is none yet.
   *
   * @throws StreamCorruptedException if it is damaged: a guess could issue an epoch twice. It and
   *     any other error say in a sentence what to do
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
    if (!FORM.matcher(text).matches()) {
      throw new StreamCorruptedException(
          file
              + " is damaged: write 'epoch N' and a line end into it, with an N greater than any"
              + " that was in it before.");
    }
    return Long.parseLong(text.substring("epoch ".length(), text.length() - 1));
  }

  /** Replaces it; it is on the disk when this returns. */
  public void write(long epoch) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.createDirectories(file.getParent());
      try (FileChannel channel =
          FileChannel.open(
              fresh,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        ByteBuffer bytes =
            ByteBuffer.wrap(("epoch " + epoch + "\n").getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.force(true);
      }
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      try (FileChannel folder = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {
        folder.force(true);
      }
    } catch (IOException e) {
      throw new IOException(
          file + " cannot be written: check its folder's owner, mode and free space.", e);
    }
  }
}
