package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Searches every file in a folder for a secret (COORD-10). A planted canary value proves that the
 * search works.
 */
final class LeakScan {
  private final Path folder;
  private final String secret;
  private final String canary = "canary " + UUID.randomUUID();
  private final Path planted;

  /**
   * Plants the canary.
   *
   * @param folder an existing folder
   * @param secret the value to search for; null or empty for none
   */
  LeakScan(Path folder, String secret) throws IOException {
    this.folder = folder;
    this.secret = secret;
    planted = Files.writeString(folder.resolve("planted"), "in the middle " + canary + " of it");
  }

  /**
   * Returns an error message, or an empty string if the canary is found once and the secret is not
   * found.
   */
  String problem() throws IOException {
    List<Path> canaries = find(canary);
    List<Path> leaks = secret == null || secret.isEmpty() ? List.of() : find(secret);
    Files.delete(planted);
    if (!canaries.equals(List.of(planted))) {
      return "The secret scan failed its self-test: the canary was found in " + canaries + ".";
    }
    return leaks.isEmpty() ? "" : "The database password leaked into " + leaks + ".";
  }

  private List<Path> find(String value) throws IOException {
    // ISO 8859-1 maps each byte to one character, which allows searching binary files.
    String bytes = new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(bytes)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
