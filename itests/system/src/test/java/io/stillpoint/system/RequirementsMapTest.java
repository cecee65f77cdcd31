package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the rows of docs/requirements.md against the requirement tags of all tests. */
class RequirementsMapTest {
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"([A-Z]+-\\d+)\"\\)");

  /** Captures a row's ID and its status, without the note that may follow a colon. */
  private static final Pattern ROW = Pattern.compile("(?m)^\\| ([A-Z]+-\\d+) \\|[^|]+\\|([^:|]*)");

  private static final Set<String> tagged = new TreeSet<>();
  private static final Set<String> listed = new TreeSet<>();
  private static final Set<String> implemented = new TreeSet<>();

  @BeforeAll
  static void readTags() throws IOException {
    for (Path file : SourceTree.filesEndingWith(".java")) {
      TAG.matcher(Files.readString(file)).results().forEach(tag -> tagged.add(tag.group(1)));
    }
  }

  @BeforeAll
  static void readRows() throws IOException {
    Matcher row = ROW.matcher(Files.readString(SourceTree.ROOT.resolve("docs/requirements.md")));
    while (row.find()) {
      String id = row.group(1);
      String status = row.group(2).strip();
      assertTrue(listed.add(id), id + " has two rows");
      switch (status) {
        case "Implemented", "Partial" -> implemented.add(id);
        case "Not implemented", "Not applicable" -> {}
        default -> throw new AssertionError(id + " has an unknown status: " + status);
      }
    }
    assertFalse(implemented.isEmpty(), "found no implemented requirement");
  }

  @Test
  void everyTagHasARow() {
    assertEquals(List.of(), difference(tagged, listed), "tags missing from docs/requirements.md");
  }

  @Test
  void everyImplementedOrPartialRequirementHasATaggedTest() {
    assertEquals(List.of(), difference(implemented, tagged), "requirements without a tagged test");
  }

  private static List<String> difference(Set<String> ids, Set<String> excluded) {
    return ids.stream().filter(id -> !excluded.contains(id)).toList();
  }
}
