package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Keeps the folders of {@code --dev --data} apart from all others (DEV-6). Any client can reset a
 * development server, so {@code --dev} opens only a folder that it created, and no other server
 * stores tables there. The checks write nothing.
 */
public final class DevelopmentFolder {
  /** In {@code data/}, so that it is copied, restored and deleted with the tables. */
  private static final String MARKER = "data/development";

  private static final String MARKER_TEXT =
      "--dev created this folder. A reset deletes its tables.\n";
  private static final String HOME = ServerKeys.HOME.defaultValue();

  private final Path root;

  public DevelopmentFolder(Path root) {
    this.root = root;
  }

  /** Returns whether {@code --dev} has created the folder. */
  public boolean exists() {
    return Files.exists(root.resolve(MARKER));
  }

  /** Records that {@code --dev} has created the folder. Call with the folder's lock. */
  void create() throws IOException {
    DurableFiles.replace(root.resolve(MARKER), MARKER_TEXT.getBytes(StandardCharsets.US_ASCII));
  }

  /** Checks that a server without {@code --dev} may open the folder. */
  void requireAbsent() throws LaunchException {
    if (exists()) {
      throw refusal(
          "was created by --dev",
          "Add --dev. To make it an ordinary data folder for good, delete its file "
              + MARKER
              + ".");
    }
  }

  /** Checks that a server with {@code --dev} may open the folder. */
  void requireUsable() throws IOException, LaunchException {
    if (exists()) {
      requireOwnHome();
    } else if (!isUnused()) {
      throw refusal(
          "was not created by --dev", "Give --data a new or empty folder, or omit --dev.");
    }
  }

  /** A new volume has {@code lost+found}, and the container image has an empty {@code etc/}. */
  private boolean isUnused() throws IOException {
    try (Stream<Path> children = Files.list(root)) {
      for (Path child : children.filter(path -> !path.endsWith("lost+found")).toList()) {
        if (!Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS) || !DataFolder.isEmpty(child)) {
          return false;
        }
      }
    }
    return true;
  }

  private void requireOwnHome() throws IOException, LaunchException {
    if (Files.isSymbolicLink(root.resolve(DefaultFiles.DATABASE))) {
      throw refusal("has a link in place of " + DefaultFiles.DATABASE, "Give --data a new folder.");
    }
    Path etc = root.resolve("etc");
    if (!Files.isDirectory(etc)) {
      return;
    }
    for (Path path : ConfigurationFile.list(etc)) {
      ConfigurationFile file = read(path);
      if (movesHome(file)) {
        throw refusal(
            "has another home than its own "
                + DefaultFiles.DATABASE
                + ", which --dev does not allow",
            "Undo the change to " + file + ", or give --data a new folder.");
      }
    }
  }

  private ConfigurationFile read(Path file) throws LaunchException {
    try {
      return ConfigurationFile.read(
          file,
          name -> name.equals("stillpoint.data") ? root.toString() : System.getProperty(name));
    } catch (IOException e) {
      throw new LaunchException(ExitStatus.STORAGE, file + " cannot be read: " + e.getMessage());
    }
  }

  private boolean movesHome(ConfigurationFile file) {
    Map<String, String> values = file.values();
    if (file.name().equals(DefaultFiles.SERVER_FILE)) {
      return !ServerKeys.home(values).equals(HOME);
    } else if (file.name().equals(DefaultFiles.INSTANCE_FILE)) {
      return !root.resolve(values.getOrDefault("path", ""))
          .equals(root.resolve(DefaultFiles.DATABASE));
    }
    return file.instance().equals(HOME);
  }

  private LaunchException refusal(String problem, String remedy) {
    return new LaunchException(
        ExitStatus.STORAGE,
        "the data folder " + root + " " + problem + ". It has not been changed. " + remedy);
  }
}
