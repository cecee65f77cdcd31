package io.stillpoint.support.embedded;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other processes and class loaders out of a store's folder. A POSIX lock belongs to the
 * process, which loses it when any descriptor of the file is closed. A system property therefore
 * stops other class loaders before they open the file.
 */
final class FolderLock implements AutoCloseable {
  private final String property;
  private @Nullable FileChannel channel;

  private FolderLock(String property) {
    this.property = property;
  }

  /** Creates the folder if it is missing, and locks it. */
  static FolderLock acquire(Path folder) throws IOException {
    create(folder);
    FolderLock lock = new FolderLock("io.stillpoint.embedded.owned:" + folder.toRealPath());
    if (System.getProperties().putIfAbsent(lock.property, "owned") != null) {
      throw new IOException("another instance of this server is using it");
    }
    try {
      lock.channel =
          FileChannel.open(
              folder.resolve("stillpoint.lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE);
      if (lock.channel.tryLock() == null) {
        throw new IOException("another process is using it");
      }
      return lock;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static void create(Path folder) throws IOException {
    Path parent = folder.getParent();
    if (parent != null && !Files.isDirectory(folder)) {
      create(parent);
      Files.createDirectories(folder, Platform.privateFolder());
      Platform.sync(parent);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      System.getProperties().remove(property);
    }
  }
}
