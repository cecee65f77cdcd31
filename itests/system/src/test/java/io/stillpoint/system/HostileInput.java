package io.stillpoint.system;

import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Generates the words and JSON bodies of {@link AdminFuzzIT}. */
final class HostileInput {
  /** The system property that a word names in the hope that something substitutes it. */
  static final String PROPERTY = "stillpoint.test.secret";

  /** Appears only where the audit trail must mask it. */
  static final String TYPED_SECRET = "hunter2";

  private static final List<String> PLAUSIBLE =
      List.of("Music", "local", "sqlite", "vic", "000000000000", "1", "region=eu-west-1");
  private static final List<String> ODD =
      List.of(
          "",
          " ",
          "-",
          "--",
          "-1",
          "0",
          "999999999999999999",
          "1e999",
          "*",
          "%n%s",
          "%",
          "../..",
          "/",
          "@/etc/passwd",
          "\n",
          "\033[2J",
          "İΣ😀",
          "arn:aws:dynamodb:",
          "a)(b=*",
          "+999999999-12-31T23:59:59Z",
          "${sys:" + PROPERTY + "}",
          "password=a " + TYPED_SECRET,
          "https://a:" + TYPED_SECRET.repeat(1_000) + "@host");
  private static final List<String> REPEATED =
      List.of("://", "token", "a", "a.", "-", "(", "[", "${", "\\", "9", "*a", "top ", "\0");
  private static final List<Integer> LENGTHS = List.of(300, 3_000, 15_000, 24_000, 100_000);
  private static final List<String> MEMBERS =
      List.of(
          "token",
          "account",
          "name",
          "table",
          "statement",
          "parameters",
          "limit",
          "nextToken",
          "upload",
          "size");

  private final Random random;

  HostileInput(Random random) {
    this.random = random;
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  String word() {
    return switch (random.nextInt(5)) {
      case 0, 1 -> oneOf(PLAUSIBLE);
      case 2, 3 -> oneOf(ODD);
      default -> {
        String unit = oneOf(REPEATED);
        yield unit.repeat(oneOf(LENGTHS) / unit.length());
      }
    };
  }

  /** Returns a word that an HTTP client accepts as a header. */
  String header() {
    String word = word().replace(TYPED_SECRET, "x");
    return word.substring(0, Math.min(word.length(), 7_500)).replaceAll("[^!-~]", "_");
  }

  /** Returns a word that an HTTP client accepts in a path. */
  String pathSuffix() {
    return header().replaceAll("[^\\w:/@.*()$=+-]", "_");
  }

  String json() {
    return switch (random.nextInt(4)) {
      case 0 -> word();
      case 1 -> value();
      default -> {
        StringJoiner object = new StringJoiner(",", "{", "}");
        for (int i = random.nextInt(4); i >= 0; i--) {
          object.add("\"" + oneOf(MEMBERS) + "\":" + value());
        }
        yield object.toString();
      }
    };
  }

  private String value() {
    int depth = oneOf(List.of(1, 990, 20_000));
    return oneOf(
        List.of(
            "null",
            "1e999999999",
            "9".repeat(depth),
            "[".repeat(depth) + "]".repeat(depth),
            "\"" + word() + "\""));
  }
}
