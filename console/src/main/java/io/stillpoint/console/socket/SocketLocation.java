package io.stillpoint.console.socket;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Locates the shell socket, normally at {@code run/shell.sock}. If that path is too long for a Unix
 * socket, the socket goes in a private temporary directory and {@code run/shell.path} records its
 * path.
 *
 * @param socket the path to bind
 * @param pointerFile the file that records the path, or null if the default location is used
 */
record SocketLocation(Path socket, @Nullable Path pointerFile) {
  /**
   * {@code sockaddr_un.sun_path} holds 104 bytes on macOS and 108 on Linux, including the
   * terminator.
   */
  static final int MAX_PATH_BYTES = 100;

  private static final String SOCKET_NAME = "shell.sock";
  private static final String POINTER_FILE_NAME = "shell.path";

  /**
   * Chooses the location and deletes files left by a killed server. The caller must hold the data
   * folder's lock, which guarantees that those files are not in use.
   *
   * @param runDirectory the data folder's run directory, with mode 0700
   * @throws IOException if neither location is usable
   */
  static SocketLocation prepare(Path runDirectory) throws IOException {
    Path defaultPath = runDirectory.resolve(SOCKET_NAME);
    Path pointerFile = runDirectory.resolve(POINTER_FILE_NAME);
    Files.deleteIfExists(defaultPath);
    if (Files.exists(pointerFile)) {
      deleteRelocatedSocket(pointerFile);
    }
    if (fits(defaultPath)) {
      return new SocketLocation(defaultPath, null);
    }
    // Created with mode 0700.
    Path folder = Files.createTempDirectory("stillpoint-");
    Path socket = folder.resolve(SOCKET_NAME);
    if (!fits(socket)) {
      Files.delete(folder);
      throw new IOException(
          "A Unix socket path is limited to "
              + MAX_PATH_BYTES
              + " bytes, and both "
              + defaultPath
              + " and "
              + socket
              + " are longer");
    }
    Files.writeString(pointerFile, socket.toString());
    Platform.makePrivate(pointerFile);
    return new SocketLocation(socket, pointerFile);
  }

  private static boolean fits(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_BYTES;
  }

  private static void deleteRelocatedSocket(Path pointerFile) throws IOException {
    Path socket = Path.of(Files.readString(pointerFile).strip());
    // Do not trust the pointer file: delete only paths that prepare() could have created.
    Path folder = socket.getParent();
    if (socket.endsWith(SOCKET_NAME)
        && folder != null
        && String.valueOf(folder.getFileName()).startsWith("stillpoint-")) {
      try {
        Files.deleteIfExists(socket);
        Files.deleteIfExists(folder);
      } catch (IOException e) {
        // Leave the directory if it contains other files, or now belongs to another user.
      }
    }
    Files.delete(pointerFile);
  }

  /** Deletes the socket and, if present, its pointer file and temporary directory. */
  void remove() throws IOException {
    if (pointerFile == null) {
      Files.deleteIfExists(socket);
    } else if (Files.exists(pointerFile)) {
      deleteRelocatedSocket(pointerFile);
    }
  }
}
