package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Set;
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
      UserPrincipal owner = Files.getOwner(file, LinkOption.NOFOLLOW_LINKS);
      if (!owner.equals(Files.getOwner(path)) && !owner.getName().equals("root")) {
        throw new RejectedJarException(
            file
                + " belongs to "
                + owner.getName()
                + ", who could change it. Use chown to give it to the owner of deploy/.");
      }
      Set<PosixFilePermission> modes =
          Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS);
      if ((modes.contains(PosixFilePermission.GROUP_WRITE)
              && !groupCanReplace(file)
              && !isOutOfReach(file))
          || modes.contains(PosixFilePermission.OTHERS_WRITE)) {
        throw new RejectedJarException(
            file + " is writable by other users, who could change it. Run: chmod go-w " + file);
      }
    } catch (IOException e) {
      throw new RejectedJarException(file + " cannot be inspected: " + e.getMessage() + ".");
    }
  }

  /** Returns whether the file has no other name, and only the folder's owner can enter it. */
  private boolean isOutOfReach(Path file) throws IOException {
    Set<PosixFilePermission> modes = Files.getPosixFilePermissions(path);
    return !modes.contains(PosixFilePermission.GROUP_EXECUTE)
        && !modes.contains(PosixFilePermission.OTHERS_EXECUTE)
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }

  /** Returns whether the file's group may write to the folder, which the launcher has approved. */
  private boolean groupCanReplace(Path file) throws IOException {
    return Files.getPosixFilePermissions(path).contains(PosixFilePermission.GROUP_WRITE)
        && Files.getAttribute(path, "posix:group").equals(Files.getAttribute(file, "posix:group"));
  }
}
