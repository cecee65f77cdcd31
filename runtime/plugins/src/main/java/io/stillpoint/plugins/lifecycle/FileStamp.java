package io.stillpoint.plugins.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/**
 * Identifies one version of a file. The stamp changes when the file is written or replaced.
 *
 * @param key the file system's identifier, such as device and inode
 */
record FileStamp(long size, FileTime modified, String key) {
  /** Reads the stamp of a file; empty if the file does not exist. */
  static Optional<FileStamp> of(Path file) throws IOException {
    try {
      BasicFileAttributes found =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return Optional.of(
          new FileStamp(found.size(), found.lastModifiedTime(), String.valueOf(found.fileKey())));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
