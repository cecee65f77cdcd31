package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.DurableFiles;
import io.stillpoint.support.schema.FormatRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks and records the format number of a data folder (RT-12). The number is in {@code
 * data/format}, so that it is copied, restored and deleted with the files that it describes.
 */
final class FolderFormat {
  static final int CURRENT = 2;

  /** The format of a folder that a server has used without recording a number. */
  private static final int UNNUMBERED = 0;

  /**
   * The files in {@code data/} that show that a server has used the folder. A database does not: an
   * operator may restore one into a new folder, and its backend checks its format.
   */
  private static final String SERVER_FILES = "{server.id,*.identity,*-epoch}";

  private static final String EXPORT_STEPS =
      " Start the earlier build on this folder, and for each table run 'snapshot:export TABLE ITEMS' and 'table:describe TABLE --json > DEFINITION'. Then start this version with --data NEW_FOLDER, and run 'table:import TABLE ITEMS --definition DEFINITION'. CHANGELOG.md has the details.";

  private final Path root;
  private final Path data;
  private final Path file;

  FolderFormat(Path root) {
    this.root = root;
    data = root.resolve("data");
    file = data.resolve("format");
  }

  /**
   * Checks, without writing anything, that the folder is new or has the current format.
   *
   * @throws LaunchException if this version cannot read the folder
   */
  void check() throws IOException, LaunchException {
    // Look for these first: a server that is starting now records the number before it writes them.
    boolean used = hasServerFiles();
    if (isRecorded()) {
      requireCurrent(read());
    } else if (used) {
      requireCurrent(UNNUMBERED);
    }
  }

  boolean isRecorded() {
    return Files.exists(file);
  }

  /** Records the current format durably. Call with the folder's lock, before any bundle starts. */
  void record() throws IOException {
    DurableFiles.replace(file, (CURRENT + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  private boolean hasServerFiles() throws IOException {
    if (!Files.isDirectory(data)) {
      return false;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(data, SERVER_FILES)) {
      return files.iterator().hasNext();
    }
  }

  private int read() throws IOException, LaunchException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.US_ASCII).strip();
    if (!text.matches("[0-9]{1,9}")) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "the data folder "
              + root
              + " has no format number in data/format. It has not been changed. Restore that file, or copy it from another data folder of the same version.");
    }
    return Integer.parseInt(text);
  }

  private void requireCurrent(int format) throws LaunchException {
    Optional<String> refusal = FormatRange.only(CURRENT).refusal("the data folder " + root, format);
    if (refusal.isPresent()) {
      throw new LaunchException(
          ExitStatus.STORAGE, refusal.get() + (format < CURRENT ? EXPORT_STEPS : ""));
    }
  }
}
