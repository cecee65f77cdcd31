package io.stillpoint.launcher.data;

import io.stillpoint.support.config.Platform;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lets its user's commands find a development server (DEV-6).
 *
 * <p>An entry is a private folder in the system's temporary folder. Its name is random, so that
 * another user cannot take the name first. It counts only while the server holds its lock: what a
 * killed server has left never leads to a later server on the same data folder.
 */
public final class DiscoveryEntry implements AutoCloseable {
  private static final String PREFIX = "stillpoint-discovery-";

  /** Has the endpoint in its first line, followed by the data folder. */
  private static final String FILE = "server";

  /** A running development server. */
  public record Server(String endpoint, Path data) {}

  private final Path folder;
  private final FolderLock lock;
  private final TempFolderKeepAlive keepAlive;

  private DiscoveryEntry(Path folder, FolderLock lock) {
    this.folder = folder;
    this.lock = lock;
    keepAlive = TempFolderKeepAlive.start(folder, TempFolderKeepAlive.DAILY);
  }

  /** Makes this process discoverable until it ends or closes the entry. */
  public static DiscoveryEntry publish(Server server) throws IOException {
    Path folder = Files.createTempDirectory(parent(), PREFIX, Platform.privateFolder());
    Platform.makePrivate(folder);
    Path draft =
        Files.writeString(folder.resolve("draft"), server.endpoint() + "\n" + server.data());
    FolderLock lock =
        FolderLock.tryAcquire(folder).orElseThrow(() -> new IOException(folder + " is locked"));
    // Only now, or a reader would take the folder for that of a killed server.
    Files.move(draft, folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    return new DiscoveryEntry(folder, lock);
  }

  /**
   * Returns this user's development servers, and deletes the entries of killed ones. A server must
   * not call this; see {@link FolderLock}.
   */
  public static List<Server> findAll() {
    List<Server> servers = new ArrayList<>();
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent(), PREFIX + "*")) {
      folders.forEach(folder -> read(folder).ifPresent(servers::add));
    } catch (IOException | DirectoryIteratorException e) {
      // A partial list could make one of several servers look like the only one.
      return List.of();
    }
    servers.sort(Comparator.comparing(Server::endpoint));
    return servers;
  }

  private static Optional<Server> read(Path folder) {
    try {
      if (!Platform.isPrivate(folder)) {
        return Optional.empty();
      }
      String[] lines = Files.readString(folder.resolve(FILE)).split("\n", 2);
      if (lines.length == 2 && FolderLock.holder(folder).isPresent()) {
        return Optional.of(new Server(lines[0], Path.of(lines[1])));
      }
      TemporaryFiles.deleteAll(folder);
    } catch (IOException e) {
      // Its server is creating or deleting the entry right now.
    }
    return Optional.empty();
  }

  private static Path parent() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  @Override
  public void close() {
    keepAlive.close();
    try {
      lock.close();
      TemporaryFiles.deleteAll(folder);
    } catch (IOException e) {
      // The next command deletes what is left.
    }
  }
}
