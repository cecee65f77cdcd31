package io.stillpoint.tck.mutant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class MutantSourceTest {
  private static String apply(String source, String before, String after) {
    return MutantSource.apply(new Mutant.Edit("A.java", before, after), source);
  }

  @Test
  void ignoresWhitespaceAndComments() {
    assertEquals("g();", apply("f(\n  a, // it's first\n  /* next */ b);", "f(a, b)", "g()"));
  }

  @Test
  void matchesInsideStringThatContainsCommentMarker() {
    assertEquals("f('\"', \"x://b\");", apply("f('\"', \"x://a\");", "a", "b"));
  }

  @Test
  void rejectsMatchInCommentOrInsideWord() {
    assertThrows(IllegalArgumentException.class, () -> apply("unlock(); // lock()", "lock()", ""));
  }

  @Test
  void rejectsAmbiguousEdit() {
    assertThrows(IllegalArgumentException.class, () -> apply("f(a); f( a );", "f(a)", ""));
  }
}
