package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.support.config.Platform;
import io.stillpoint.support.config.Platform.FileStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Rejects files and folders that other users can modify. The contents of {@code etc/} and {@code
 * deploy/} determine which code the server runs.
 *
 * <p>Two arrangements of containers are exempt: a read-only mount, and a data folder that was given
 * to one of the server's groups, as by Kubernetes' {@code fsGroup}. That group may write anywhere.
 */
final class PermissionCheck {
  private static final int STICKY = 01000;
  private static final int SET_GROUP_ID = 02000;

  private final Path root;
  private final long uid;
  private final boolean sharedWithGroup;

  PermissionCheck(Path root) throws IOException {
    Platform.User process = Platform.user();
    this.root = root;
    uid = process.uid();
    sharedWithGroup =
        process.groups().contains(Platform.status(root).gid())
            && ((mode(root) & SET_GROUP_ID) != 0 || (Platform.status(root).uid() == 0 && uid != 0));
  }

  /**
   * Checks the data folder itself, since write access to it allows replacing {@code etc/}. A sticky
   * folder such as /tmp is exempt: other users cannot rename or delete our files there.
   *
   * @throws LaunchException with the unsafe path and the command that fixes it
   */
  void checkRoot() throws IOException, LaunchException {
    if ((mode(root) & STICKY) == 0) {
      check(root);
    }
  }

  /** Checks a folder and its direct children. */
  void checkWithFiles(Path folder) throws IOException, LaunchException {
    check(folder);
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        // Skip dangling symlinks.
        if (Files.exists(file)) {
          check(file);
        }
      }
    }
  }

  /**
   * Rejects unreadable configuration files. The defaults would silently disable TLS or move
   * backups.
   */
  void checkConfigurationReadable(Path etc) throws IOException, LaunchException {
    for (Path file : ConfigurationFile.list(etc)) {
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw unsafe(
            "cannot read "
                + file
                + ". Make it a file that the server's user (uid "
                + uid
                + ") can read, or remove it.");
      }
    }
  }

  private void check(Path path) throws IOException, LaunchException {
    int mode = mode(path);
    boolean trustedGroup =
        sharedWithGroup && Platform.status(path).gid() == Platform.status(root).gid();
    int forbidden =
        trustedGroup || isOutOfReach(path)
            ? FileStatus.OTHERS_WRITE
            : FileStatus.GROUP_WRITE | FileStatus.OTHERS_WRITE;
    if ((mode & forbidden) != 0 && !Platform.isMountedReadOnly(path)) {
      throw unsafe(
          path
              + " is writable by other users (mode "
              + Integer.toOctalString(mode & 07777)
              + "), who could make this server run their code. Run: chmod "
              + (trustedGroup ? "o-w " : "go-w ")
              + path);
    }
    long owner = Platform.status(path).uid();
    if (owner != uid && owner != 0 && !Platform.isMountedReadOnly(path)) {
      throw unsafe(
          path
              + " belongs to another user (uid "
              + owner
              + "), who could make this server run their code. Run: chown "
              + uid
              + " "
              + path);
    }
  }

  /**
   * Returns whether this is a file whose only name is in a folder that only its owner can enter.
   * Its group's permissions then have no effect, and a umask of 002 grants them to every new file.
   */
  private static boolean isOutOfReach(Path path) throws IOException {
    return Files.isRegularFile(path)
        && Platform.status(path)
            .isOutOfReachIn(Platform.status(path.toRealPath().resolveSibling(".")));
  }

  private static int mode(Path path) throws IOException {
    return Platform.status(path).mode();
  }

  private static LaunchException unsafe(String message) {
    return new LaunchException(ExitStatus.STORAGE, message);
  }
}
