package io.stillpoint.protocol.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the trie's overlap and conflict detection with a pairwise reference implementation.
 * Replay a failure with {@code -Dstillpoint.seed=N}.
 */
@Tag("DDB-9")
class PathTreeTest {
  private static final int ROUNDS = 20_000;

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  @Test
  void reportsFirstOverlapBeforeAnyConflict() {
    Map<String, Integer> seen = new TreeMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      List<DocumentPath> paths =
          IntStream.rangeClosed(0, random.nextInt(6)).mapToObj(i -> path()).toList();
      String expected = byPairs(paths);
      assertEquals(expected, byTree(paths), "seed " + seed + ": " + paths);
      seen.merge(expected.replaceAll(" .*", ""), 1, Integer::sum);
    }
    assertEquals(List.of("conflict", "none", "overlap"), List.copyOf(seen.keySet()));
    assertTrue(seen.values().stream().allMatch(n -> n > ROUNDS / 20), "seed " + seed + ": " + seen);
  }

  private DocumentPath path() {
    List<DocumentPath.Element> elements = new ArrayList<>();
    elements.add(new DocumentPath.Attribute(random.nextBoolean() ? "a" : "b"));
    for (int more = random.nextInt(4); more > 0; more--) {
      elements.add(
          random.nextInt(4) == 0
              ? new DocumentPath.Index(random.nextInt(2))
              : new DocumentPath.Attribute(random.nextBoolean() ? "a" : "b"));
    }
    return new DocumentPath(elements);
  }

  private static String byTree(List<DocumentPath> paths) {
    try {
      PathTree.of(paths, binding());
      return "none";
    } catch (ServiceException e) {
      return e.getMessage()
          .replaceAll(".*document paths (\\w+) with.*; path one: (.*), path two: (.*)", "$1 $2 $3");
    }
  }

  private static String byPairs(List<DocumentPath> paths) {
    for (String problem : List.of("overlap", "conflict")) {
      for (int later = 1; later < paths.size(); later++) {
        for (DocumentPath earlier : paths.subList(0, later)) {
          if (relation(earlier, paths.get(later)).equals(problem)) {
            return problem + " " + earlier + " " + paths.get(later);
          }
        }
      }
    }
    return "none";
  }

  private static String relation(DocumentPath a, DocumentPath b) {
    for (int i = 0; i < Math.min(a.elements().size(), b.elements().size()); i++) {
      DocumentPath.Element x = a.elements().get(i);
      DocumentPath.Element y = b.elements().get(i);
      if (!x.equals(y)) {
        return x.getClass() == y.getClass() ? "none" : "conflict";
      }
    }
    return "overlap";
  }

  /** A quadratic implementation would take minutes on this input. */
  @Test
  void buildsLargeTreeInLinearTime() {
    List<DocumentPath> paths =
        IntStream.range(0, 200_000)
            .mapToObj(i -> new DocumentPath(List.of(new DocumentPath.Attribute("a" + i))))
            .collect(Collectors.toList());
    assertTimeout(Duration.ofSeconds(20), () -> PathTree.of(paths, binding()));
  }

  private static Binding binding() {
    return new Binding(ExpressionKind.PROJECTION, new Placeholders(Map.of(), Map.of()));
  }
}
