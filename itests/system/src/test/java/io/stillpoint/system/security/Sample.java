package io.stillpoint.system.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A valid request from {@code security/operations.tsv}, which explains the placeholders.
 *
 * @param role the lowest role that may send it
 */
record Sample(String operation, String role, String body) {
  static List<Sample> load() throws IOException {
    try (InputStream file = Sample.class.getResourceAsStream("/security/operations.tsv")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .flatMap(
              line -> Stream.of(line.replace("$TABLE", "$NAME"), line.replace("$TABLE", "$ARN")))
          .distinct()
          .map(line -> line.split("\t", 3))
          .map(row -> new Sample(row[0], row[1], row[2]))
          .toList();
    }
  }

  boolean namesResource() {
    return body.contains("$");
  }
}
