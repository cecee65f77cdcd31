package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that no integration test class is left entirely to the soak without need. */
class FullBuildTest {
  /** The tags of cases that need a cluster, an idle machine or an outside program. */
  private static final Set<String> SPECIAL_NEEDS =
      Set.of("failover", "sharded", "ring", "bulkheads", "interop", "guide");

  private static final Pattern SOAK_ONLY = Pattern.compile("<soak.only>(.+)</soak.only>");
  private static final Pattern TAG = Pattern.compile("(?m)^(?:  )?@Tag\\(\"(.+)\"\\)");
  private static final Pattern CLASS =
      Pattern.compile("(?m)^(?:[a-z]+ )*class \\w+(?: extends (\\w+))?");

  /** Relies on the formatter, which indents a member by two spaces. A nested class is one case. */
  private static final Pattern CASE =
      Pattern.compile("(?m)^  @(Test|ParameterizedTest|RepeatedTest|TestFactory|Nested)\\b");

  @Test
  void runsACaseOfEveryIntegrationTest() throws IOException {
    String pom = Files.readString(SourceTree.ROOT.resolve("pom.xml"));
    List<String> soakOnly =
        List.of(SOAK_ONLY.matcher(pom).results().findFirst().orElseThrow().group(1).split(" \\| "));
    List<String> omitted = new ArrayList<>();
    for (Path file : SourceTree.filesEndingWith("IT.java")) {
      List<List<String>> cases = tagsOfCases(file, List.of());
      assertFalse(cases.isEmpty(), "found no case in " + file);
      List<List<String>> ordinary =
          cases.stream().filter(tags -> Collections.disjoint(tags, SPECIAL_NEEDS)).toList();
      if (!ordinary.isEmpty()
          && ordinary.stream().noneMatch(tags -> Collections.disjoint(tags, soakOnly))) {
        omitted.add(file.getFileName().toString());
      }
    }
    assertEquals(List.of(), omitted, "-Pfull runs no case of these; untag the cheapest of each");
  }

  /** Returns the tags of each case that a class declares or inherits. */
  private static List<List<String>> tagsOfCases(Path file, List<String> ofSubclass)
      throws IOException {
    String source = Files.readString(file);
    Matcher declaration = CLASS.matcher(source);
    assertTrue(declaration.find(), "found no class in " + file);
    List<String> ofClass = withTags(ofSubclass, source.substring(0, declaration.start()));
    List<List<String>> cases = new ArrayList<>();
    for (String member : source.substring(declaration.end()).split("\n\n")) {
      if (CASE.matcher(member).find()) {
        cases.add(withTags(ofClass, member));
      }
    }
    if (declaration.group(1) != null) {
      String superclass = declaration.group(1) + ".java";
      for (Path other : SourceTree.filesEndingWith(superclass)) {
        if (other.endsWith(superclass)) {
          cases.addAll(tagsOfCases(other, ofClass));
        }
      }
    }
    return cases;
  }

  private static List<String> withTags(List<String> tags, String source) {
    return Stream.concat(tags.stream(), TAG.matcher(source).results().map(tag -> tag.group(1)))
        .toList();
  }
}
