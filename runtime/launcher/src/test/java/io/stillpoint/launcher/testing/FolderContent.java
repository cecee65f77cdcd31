package io.stillpoint.launcher.testing;

import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The mode, modification time and digest of everything in a folder, for comparison. */
public record FolderContent(Map<Path, List<Object>> entries) {
  public static FolderContent of(Path folder) throws IOException {
    Map<Path, List<Object>> entries = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.toList()) {
        entries.put(
            folder.relativize(path),
            List.of(
                Files.getPosixFilePermissions(path),
                Files.getLastModifiedTime(path),
                Files.isRegularFile(path) ? DurableFiles.sha256(path) : "no content"));
      }
    }
    return new FolderContent(entries);
  }
}
