package io.stillpoint.launcher.data;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.Platform;
import io.stillpoint.support.config.StateFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server's data folder, locked by this process from {@link #open} until {@link #close}. Databases
 * are in {@code data/}; the accessors describe the other subfolders.
 */
public final class DataFolder implements AutoCloseable {
  private static final long LOCK_AND_LOG_BYTES = 64 << 10;
  private static final List<String> SUBFOLDERS =
      List.of("data", "etc", "deploy", "run", "log", "cache");

  /** What defines the home instance. */
  private enum Home {
    /** The files in {@code etc/}, which by default define a SQLite database. */
    FILES,
    /** {@code --database}, which needs no files. */
    OPTION,
    /** The default files of a {@link DevelopmentFolder}. */
    DEVELOPMENT,
    /** The default files of a temporary folder. */
    MEMORY
  }

  private final Path root;
  private final FolderLock lock;

  /** Null if the folder is not temporary. */
  private final @Nullable TempFolderKeepAlive keepAlive;

  private DataFolder(Path root, boolean temporary, FolderLock lock) {
    this.root = root;
    this.lock = lock;
    this.keepAlive = temporary ? TempFolderKeepAlive.start(root, TempFolderKeepAlive.DAILY) : null;
  }

  /**
   * Creates any missing subfolders, checks their permissions and takes the lock. A folder in
   * another format is refused before anything is written.
   *
   * @throws LaunchException if the folder is unusable or locked by another server
   */
  public static DataFolder open(Path folder) throws LaunchException {
    return open(folder, Home.FILES);
  }

  private static DataFolder open(Path folder, Home home) throws LaunchException {
    if (!Platform.isPosix()) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "on Windows, a data folder cannot be written durably. Use --dev without --data, or run the server in WSL or a container.");
    }
    try {
      return open(createRoot(folder), folder, home);
    } catch (IOException e) {
      throw unusable(folder, e);
    }
  }

  /**
   * Creates a folder for an in-memory server. {@link #close} deletes it.
   *
   * @throws LaunchException if the system's temporary folder is unusable
   */
  public static DataFolder temporary() throws LaunchException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      return temporary(Files.createTempDirectory(parent, "stillpoint-", Platform.privateFolder()));
    } catch (IOException e) {
      throw unusable(parent, e);
    }
  }

  /** Takes over an existing folder for an in-memory server. {@link #close} deletes it. */
  public static DataFolder temporary(Path folder) throws IOException, LaunchException {
    return open(folder.toRealPath(), folder, Home.MEMORY);
  }

  private static DataFolder open(Path root, Path asGiven, Home home)
      throws IOException, LaunchException {
    // Configuration files would expand "${", Logback reads "\" as "/", and SQLite's driver takes
    // "?" for the start of its options. Each would put files outside the folder.
    if (Stream.of("${", "\\", "?")
        .anyMatch(root.toString().replace(File.separatorChar, '/')::contains)) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "the data folder " + root + " cannot be used: its path contains ${, \\ or ?. Rename it.");
    }
    if (Platform.isPosix()) {
      new PermissionCheck(root).checkRoot();
    } else {
      // The folder is new, and what the server creates in it inherits this.
      Platform.makePrivate(root);
      LeftoverFolders.deleteBeside(root);
    }
    FolderFormat format = new FolderFormat(root);
    format.check();
    checkPurpose(root, home);
    DiskSpaceCheck.require(root, LOCK_AND_LOG_BYTES);
    for (String name : SUBFOLDERS) {
      Path folder = root.resolve(name);
      if (!Files.isDirectory(folder)) {
        Files.createDirectory(folder, Platform.privateFolder());
      }
      if (!name.equals("etc") && !Files.isWritable(folder)) {
        throw new AccessDeniedException(folder.toString());
      }
    }
    if (Platform.isPosix()) {
      PermissionCheck permissions = new PermissionCheck(root);
      permissions.checkWithFiles(root.resolve("etc"));
      permissions.checkConfigurationReadable(root.resolve("etc"));
      permissions.checkWithFiles(root.resolve("deploy"));
    }
    Path run = root.resolve("run");
    // The folder's mode protects the shell socket inside it.
    Platform.makePrivate(run);
    FolderLock lock = FolderLock.tryAcquire(run).orElseThrow(() -> alreadyRunning(root, asGiven));
    boolean temporary = home == Home.MEMORY;
    DataFolder folder = new DataFolder(root, temporary, lock);
    try {
      if (!Platform.isPosix()) {
        LeftoverFolders.mark(root);
      }
      boolean firstStart = !format.isRecorded();
      if (firstStart && home == Home.DEVELOPMENT) {
        new DevelopmentFolder(root).create();
      }
      // Again, because another server may have used the folder before this one got the lock.
      checkPurpose(root, home);
      // Later starts do not recreate a file that the operator has deleted, and create no
      // SQLite database for a server that has only lost its --database.
      boolean lostFiles =
          isEmpty(folder.etc()) && Files.exists(root.resolve(DefaultFiles.DATABASE));
      if (home != Home.OPTION && (firstStart || lostFiles)) {
        DefaultFiles.writeMissing(folder.etc(), temporary);
      }
      if (firstStart) {
        format.record();
      }
    } catch (IOException | LaunchException e) {
      folder.close();
      throw e;
    }
    return folder;
  }

  /** Like {@link #open(Path)}, for a server with {@code --database}. */
  public static DataFolder openWithoutDefaults(Path folder) throws LaunchException {
    return open(folder, Home.OPTION);
  }

  /** Like {@link #open(Path)}, for a server with {@code --dev}; see {@link DevelopmentFolder}. */
  public static DataFolder openForDevelopment(Path folder) throws LaunchException {
    return open(folder, Home.DEVELOPMENT);
  }

  private static void checkPurpose(Path root, Home home) throws IOException, LaunchException {
    if (home == Home.DEVELOPMENT) {
      new DevelopmentFolder(root).requireUsable();
    } else {
      new DevelopmentFolder(root).requireAbsent();
    }
  }

  static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.findAny().isEmpty();
    }
  }

  private static Path createRoot(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      Path parent = folder.toAbsolutePath().normalize().getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Files.createDirectory(folder, Platform.privateFolder());
    } else if (!Files.isDirectory(folder)) {
      throw new NotDirectoryException(folder.toString());
    }
    return folder.toRealPath();
  }

  private static LaunchException alreadyRunning(Path root, Path asGiven) {
    String holder;
    try {
      holder =
          FolderLock.holder(root.resolve("run"))
              .filter(found -> found.pid() > 0)
              .map(found -> " (process " + found.pid() + ")")
              .orElse("");
    } catch (IOException e) {
      holder = "";
    }
    return new LaunchException(
        ExitStatus.ALREADY_RUNNING,
        "another server runs on "
            + asGiven
            + holder
            + ". Stop it first (stillpoint stop --data "
            + asGiven
            + "), or choose a different folder and port (--data, --port).");
  }

  private static LaunchException unusable(Path folder, IOException e) {
    String reason =
        switch (e) {
          case AccessDeniedException denied -> "no permission to write " + denied.getFile();
          case NotDirectoryException _ -> "it is not a folder";
          case NoSuchFileException missing -> missing.getFile() + " cannot be created";
          case FileSystemException system when system.getReason() != null ->
              system.getFile() + ": " + system.getReason();
          default -> e.getMessage();
        };
    return new LaunchException(
        ExitStatus.STORAGE,
        "the data folder "
            + folder
            + " cannot be used: "
            + reason
            + ". Choose another with --data, or change its owner or mode.");
  }

  /** Returns the absolute path, with symlinks resolved. */
  public Path root() {
    return root;
  }

  /** Returns the folder of the configuration files. */
  public Path etc() {
    return root.resolve("etc");
  }

  /** Returns the folder of the lock file and the shell socket. */
  public Path run() {
    return root.resolve("run");
  }

  public Path log() {
    return root.resolve("log");
  }

  /** Returns the folder of derived files, which is safe to delete while the server is stopped. */
  public Path cache() {
    return root.resolve("cache");
  }

  /** Returns the folder of additional backend jars. */
  public Path deploy() {
    return root.resolve("deploy");
  }

  /** Returns whether {@link #close} deletes the folder. */
  public boolean isTemporary() {
    return keepAlive != null;
  }

  /** Tells a waiting {@code stop} command that the server has begun to drain. */
  public void recordDrain(Duration drain) throws IOException {
    lock.recordDrain(drain);
  }

  /** Releases the lock, and deletes the folder if it is temporary. */
  @Override
  public void close() {
    try {
      if (keepAlive != null) {
        keepAlive.close();
        LeftoverFolders.delete(root);
      }
      lock.close();
    } catch (IOException e) {
      System.err.println("stillpoint: " + root + " could not be cleaned up: " + e.getMessage());
    }
  }

  /** Returns whether a folder's server has or had access keys, or its state is unreadable. */
  public static boolean hasSeenKeys(Path root) {
    try {
      return new StateFile(root).read().containsKey("keys");
    } catch (IOException e) {
      return true;
    }
  }
}
