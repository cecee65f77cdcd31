package io.stillpoint.sqlite.database;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import java.util.UUID;

/**
 * Copies a database to a new file, which gets its final name only when complete and synced.
 *
 * <p>The copy uses VACUUM INTO. It reads in one transaction and, unlike the backup API, can be
 * interrupted, which an abort requires.
 */
public final class CopyFile {
  /** Writes the database to an existing, empty temporary file. */
  public interface Content<X extends Exception> {
    void write(Path temporary) throws IOException, X;
  }

  private CopyFile() {}

  /**
   * Writes the target file, leaving nothing behind on failure.
   *
   * @return the file size in bytes
   * @throws java.nio.file.FileAlreadyExistsException if the target exists
   */
  public static <X extends Exception> long write(Path target, Content<X> content)
      throws IOException, X {
    Platform.requireDurable(target);
    Path temporary =
        target.resolveSibling(target.getFileName() + "." + UUID.randomUUID() + ".part");
    // Owner-only, because the file contains the data of every table.
    Files.createFile(temporary, Platform.privateFile());
    try {
      content.write(temporary);
      return publish(temporary, target);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Copies the connection's database into an empty file. */
  public static void vacuumInto(Connection connection, Path temporary) throws SQLException {
    PreparedStatement vacuum = connection.prepare("VACUUM INTO ?");
    vacuum.setString(1, temporary.toString());
    vacuum.execute();
  }

  /** Syncs the copy and renames it to the target. */
  private static long publish(Path temporary, Path target) throws IOException {
    try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      file.force(true);
    }
    // Not ATOMIC_MOVE, which would overwrite a file created at the target in the meantime.
    Files.move(temporary, target);
    Platform.sync(Objects.requireNonNull(target.toAbsolutePath().getParent()));
    return Files.size(target);
  }
}
