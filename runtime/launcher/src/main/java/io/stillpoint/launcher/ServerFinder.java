package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DiscoveryEntry;
import io.stillpoint.launcher.data.FolderLock;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Chooses the server of {@code stop}, {@code shell} and shell commands (DEV-6). */
final class ServerFinder {
  private ServerFinder() {}

  /**
   * Returns the given data folder, or else the default one if it exists, or else that of the user's
   * only development server. A command for a server that is down must not reach another one.
   *
   * @throws LaunchException listing the development servers, if the user has to choose
   */
  static Path dataFolder(Invocation invocation) throws LaunchException {
    Path folder = invocation.dataFolder();
    if (invocation.data().isPresent() || mayHaveServer(folder)) {
      return folder;
    }
    List<DiscoveryEntry.Server> servers = DiscoveryEntry.findAll();
    if (servers.isEmpty()) {
      return folder;
    } else if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new LaunchException(
          ExitStatus.NO_SERVER,
          "no server runs on "
              + folder.toAbsolutePath()
              + ". To use a development server instead, add its option:"
              + list(servers));
    } else if (servers.size() > 1) {
      throw new LaunchException(
          ExitStatus.USAGE,
          "several development servers are running. Add the option of one:" + list(servers));
    }
    return servers.get(0).data();
  }

  private static boolean mayHaveServer(Path folder) {
    try {
      return FolderLock.holder(folder.resolve("run")).isPresent();
    } catch (IOException e) {
      // The command reports why it cannot read the folder.
      return true;
    }
  }

  private static String list(List<DiscoveryEntry.Server> servers) {
    return servers.stream()
        .map(server ->
            "\n  " + server.endpoint() + "  --data " + Banner.quoted(server.data().toString()))
        .collect(Collectors.joining());
  }
}
