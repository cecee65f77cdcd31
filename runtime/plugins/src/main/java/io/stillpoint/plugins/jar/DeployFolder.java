package io.stillpoint.plugins.jar;

import io.stillpoint.support.config.Platform;
import io.stillpoint.support.config.Platform.FileStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@code deploy/} folder. Each jar in it adds a backend, or overrides the shipped bundle with
 * the same symbolic name. The folder belongs to the operator: the server never changes a file in
 * it. Hidden and other files are ignored.
 */
public record DeployFolder(Path path) {
  public boolean exists() {
    return Files.isDirectory(path);
  }

  /** Returns the jars, sorted by file name. */
  public List<Path> jars() throws IOException {
    if (!exists()) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> file.getFileName().toString().endsWith(".jar"))
          .filter(file -> !file.getFileName().toString().startsWith("."))
          .sorted()
          .toList();
    }
  }

  /**
   * Checks that a file is a regular file that only root or the folder's owner can modify.
   *
   * @throws RejectedJarException if it is not
   */
  public void requireSafePermissions(Path file) throws RejectedJarException {
    try {
      if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new RejectedJarException(
            file + " is not a regular file; replace it with a copy of the jar.");
      }
      if (!Platform.isPosix()) {
        // The launcher has closed the whole data folder to other users.
        return;
      }
      FileStatus jar = Platform.status(file, LinkOption.NOFOLLOW_LINKS);
      FileStatus folder = Platform.status(path);
      if (jar.uid() != folder.uid() && jar.uid() != 0) {
        throw new RejectedJarException(
            file
                + " belongs to "
                + Platform.owner(file).getName()
                + ", who could change it. Use chown to give it to the owner of deploy/.");
      }
      if ((jar.hasAny(FileStatus.GROUP_WRITE)
              && !groupCanReplace(jar, folder)
              && !jar.isOutOfReachIn(folder))
          || jar.hasAny(FileStatus.OTHERS_WRITE)) {
        throw new RejectedJarException(
            file + " is writable by other users, who could change it. Run: chmod go-w " + file);
      }
    } catch (IOException e) {
      throw new RejectedJarException(file + " cannot be inspected: " + e.getMessage() + ".");
    }
  }

  /** Returns whether the file's group may write to the folder, which the launcher has approved. */
  private static boolean groupCanReplace(FileStatus file, FileStatus folder) {
    return folder.hasAny(FileStatus.GROUP_WRITE) && folder.gid() == file.gid();
  }
}
