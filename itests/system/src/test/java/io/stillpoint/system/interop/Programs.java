package io.stillpoint.system.interop;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates the installed programs that the interoperability tests run. */
final class Programs {
  private Programs() {}

  /** Finds a program on the {@code PATH} or in {@code /usr/sbin}, or fails the test. */
  static Path require(String name, String debianPackage) {
    return find(name)
        .orElseThrow(
            () ->
                new AssertionError(
                    "Cannot find " + name + ". Install the Debian package " + debianPackage + "."));
  }

  static Optional<Path> find(String name) {
    return Stream.concat(
            Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
