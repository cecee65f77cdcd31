package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that relative links in Markdown files lead to existing files and headings. */
class MarkdownLinksTest {
  /** Captures the path and the optional anchor of an inline link that has no URL scheme. */
  private static final Pattern LINK = Pattern.compile("]\\(([^:#)\\s]*)(?:#([^)\\s]+))?\\)");

  private static final Pattern INCLUDE = Pattern.compile("<include>(.+)</include>");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^```.*?^```");

  @Test
  void relativeLinksAndAnchorsResolve() throws IOException {
    assertLinksResolve(file -> true);
  }

  @Test
  void archiveHasEveryFileThatItsPagesLinkTo() throws IOException {
    Path descriptor = SourceTree.ROOT.resolve("runtime/launcher/src/assembly/archive.xml");
    String globs =
        INCLUDE
            .matcher(Files.readString(descriptor))
            .results()
            .map(include -> include.group(1))
            .collect(Collectors.joining(",", "glob:{", "}"));
    PathMatcher shipped = descriptor.getFileSystem().getPathMatcher(globs);
    assertLinksResolve(file -> shipped.matches(SourceTree.ROOT.relativize(file.normalize())));
  }

  /** Checks the source tree as if it had only the {@code present} files. */
  private static void assertLinksResolve(Predicate<Path> present) throws IOException {
    List<Path> pages = SourceTree.filesEndingWith(".md").stream().filter(present).toList();
    assertFalse(pages.isEmpty(), "found no Markdown files");
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      Matcher link = LINK.matcher(readProse(page));
      while (link.find()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        String anchor = link.group(2);
        if (!present.test(target)
            || !Files.exists(target)
            || (anchor != null && !hasAnchor(target, anchor))) {
          broken.add(SourceTree.ROOT.relativize(page) + " " + link.group().substring(1));
        }
      }
    }
    assertEquals(List.of(), broken, "broken links");
  }

  /** Derives anchors as GitHub does: lower case, no punctuation, and hyphens for spaces. */
  private static boolean hasAnchor(Path page, String anchor) throws IOException {
    return HEADING
        .matcher(readProse(page))
        .results()
        .map(heading -> heading.group(1).strip().toLowerCase(Locale.ROOT))
        .map(title -> title.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'))
        .anyMatch(anchor::equals);
  }

  private static String readProse(Path page) throws IOException {
    return FENCED_CODE.matcher(Files.readString(page)).replaceAll("");
  }
}
