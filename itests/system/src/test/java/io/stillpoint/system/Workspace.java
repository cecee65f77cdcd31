package io.stillpoint.system;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lets a test run Maven without changing the checkout or the local Maven repository. */
final class Workspace implements AutoCloseable {
  /** Failsafe sets this property to the local Maven repository. */
  static final Path DOWNLOADS =
      Path.of(
          System.getProperty(
              "localRepository", System.getProperty("user.home") + "/.m2/repository"));

  private final List<Path> links = new ArrayList<>();

  /** Copies the checkout without its history and build output. */
  static Path copySources(Path to) throws IOException {
    Files.walkFileTree(
        SourceTree.ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            if (folder.endsWith(".git") || SourceTree.isGenerated(folder)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(to.resolve(SourceTree.ROOT.relativize(folder)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path copy = to.resolve(SourceTree.ROOT.relativize(file));
            Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
            return FileVisitResult.CONTINUE;
          }
        });
    return to;
  }

  /** Makes a Maven repository with everything in the local one except Stillpoint's artifacts. */
  Path linkThirdParties(Path to) throws IOException {
    linkAll(DOWNLOADS, to, "io");
    linkAll(DOWNLOADS.resolve("io"), to.resolve("io"), "stillpoint");
    return to;
  }

  /** Links every entry of a folder except one. */
  private void linkAll(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(each -> !each.endsWith(except)).toList()) {
        link(file, to.resolve(file.getFileName()));
      }
    }
  }

  void link(Path file, Path to) throws IOException {
    links.add(Files.createSymbolicLink(to, file));
  }

  /** Removes the links, so that deleting the temporary folder cannot follow them. */
  @Override
  public void close() throws IOException {
    for (Path link : links) {
      Files.delete(link);
    }
  }
}
