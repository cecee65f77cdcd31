package io.stillpoint.system;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the repository's source files, without entering generated or hidden folders. */
final class SourceTree {
  static final Path ROOT = Path.of(System.getProperty("stillpoint.root")).normalize();

  private static final Set<String> GENERATED = Set.of("target", "node_modules", "stillpoint-data");

  private SourceTree() {}

  static List<Path> filesEndingWith(String suffix) throws IOException {
    List<Path> files = new ArrayList<>();
    collect(ROOT, suffix, files);
    return files;
  }

  static boolean isGenerated(Path folder) {
    return GENERATED.contains(folder.getFileName().toString());
  }

  private static void collect(Path folder, String suffix, List<Path> files) throws IOException {
    try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
      for (Path child : children) {
        String name = child.getFileName().toString();
        if (name.startsWith(".") || isGenerated(child)) {
          continue;
        }
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          collect(child, suffix, files);
        } else if (name.endsWith(suffix)) {
          files.add(child);
        }
      }
    }
  }
}
