package io.stillpoint.launcher.data;

import com.sun.security.auth.module.UnixSystem;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Rejects files and folders that other users can modify. The contents of {@code etc/} and {@code
 * deploy/} determine which code the server runs.
 */
final class PermissionCheck {
  private static final int GROUP_WRITE = 0020;
  private static final int OTHERS_WRITE = 0002;
  private static final int STICKY = 01000;

  private final long uid = new UnixSystem().getUid();

  /**
   * Checks the data folder itself, since write access to it allows replacing {@code etc/}. A sticky
   * folder such as /tmp is exempt: other users cannot rename or delete our files there.
   *
   * @throws LaunchException with the unsafe path and the command that fixes it
   */
  void checkRoot(Path folder) throws IOException, LaunchException {
    if ((mode(folder) & STICKY) == 0) {
      check(folder);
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
    try (DirectoryStream<Path> files = Files.newDirectoryStream(etc, "[!.]*.cfg")) {
      for (Path file : files) {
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
  }

  private void check(Path path) throws IOException, LaunchException {
    int mode = mode(path);
    if ((mode & (GROUP_WRITE | OTHERS_WRITE)) != 0) {
      throw unsafe(
          path
              + " is writable by other users (mode "
              + Integer.toOctalString(mode & 07777)
              + "), who could make this server run their code. Run: chmod go-w "
              + path);
    }
    int owner = (Integer) Files.getAttribute(path, "unix:uid");
    if (owner != uid && owner != 0) {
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

  private static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:mode");
  }

  private static LaunchException unsafe(String message) {
    return new LaunchException(ExitStatus.STORAGE, message);
  }
}
