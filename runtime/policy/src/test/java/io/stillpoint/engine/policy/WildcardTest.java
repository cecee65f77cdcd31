package io.stillpoint.engine.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-1")
class WildcardTest {
  @Test
  void agreesWithRegularExpressions() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("WildcardTest: -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      String pattern = draw(random, "a", "b", "😀", "?", "*", "*");
      String text = draw(random, "a", "a", "b", "😀");
      assertEquals(
          text.matches(pattern.replace("?", ".").replace("*", ".*")),
          new Wildcard(pattern).matches("a" + text + "a", 1, 1 + text.length()),
          "[IAM-1/wildcard] " + pattern + " on " + text);
      assertEquals(
          new Wildcard(pattern).matches(text), Wildcard.compile(pattern).test(text), pattern);
    }
  }

  @Test
  void findsRunsOfSeveralWords() {
    for (int length = 60; length < 200; length++) {
      Wildcard wildcard = new Wildcard("*" + "a".repeat(length) + "?b*");
      assertTrue(wildcard.matches("c" + "a".repeat(length + 3) + "cbc"));
      assertFalse(wildcard.matches("c" + "a".repeat(length - 1) + "cbc"));
    }
  }

  /** A matcher that backtracks would never finish. */
  @Test
  void survivesAHostilePattern() {
    assertFalse(
        new Wildcard("*a".repeat(500) + "a?".repeat(500) + "b*").matches("a".repeat(400_000)));
  }

  private static String draw(Random random, String... symbols) {
    return random
        .ints(random.nextInt(8), 0, symbols.length)
        .mapToObj(i -> symbols[i])
        .collect(Collectors.joining());
  }
}
