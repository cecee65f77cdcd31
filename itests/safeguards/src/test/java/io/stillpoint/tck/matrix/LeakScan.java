package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Searches every file that a run adds to a folder for secrets (COORD-10). A planted canary value
 * proves that the search works.
 */
final class LeakScan {
  private final Path folder;
  private final List<String> secrets;

  /** The unpacked bundles, whose class names would match a password such as "cassandra". */
  private final Set<Path> existing;

  private final String canary = "canary " + UUID.randomUUID();
  private final Path planted;

  /**
   * Plants the canary.
   *
   * @param folder an existing folder
   * @param secrets the values to search for
   */
  LeakScan(Path folder, List<String> secrets) throws IOException {
    this.folder = folder;
    this.secrets = secrets;
    try (Stream<Path> files = Files.walk(folder)) {
      existing = Set.copyOf(files.toList());
    }
    planted = Files.writeString(folder.resolve("planted"), "in the middle " + canary + " of it");
  }

  /** Returns an error message, unless the canary is found once and no secret is found. */
  Optional<String> problem() throws IOException {
    List<Path> canaries = find(canary);
    List<Path> leaks = new ArrayList<>();
    for (String secret : secrets) {
      leaks.addAll(find(secret));
    }
    Files.delete(planted);
    if (!canaries.equals(List.of(planted))) {
      return Optional.of(
          "The secret scan failed its self-test: the canary was found in " + canaries + ".");
    }
    return leaks.isEmpty()
        ? Optional.empty()
        : Optional.of("The database password leaked into " + leaks + ".");
  }

  private List<Path> find(String value) throws IOException {
    // ISO 8859-1 maps each byte to one character, which allows searching binary files.
    String bytes = new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!existing.contains(file)
            && Files.readString(file, StandardCharsets.ISO_8859_1).contains(bytes)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
