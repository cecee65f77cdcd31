package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches each of an ARN's six segments separately. Only the last, the resource, can have colons. A
 * pattern with fewer segments ends with a star, which covers the rest.
 */
final class ArnPattern implements Predicate<String> {
  private static final int SEGMENTS = 6;

  /** The text of the segments after {@code arn}, with a star for each that is missing. */
  record Segments(
      String partition, String service, String region, String account, String resource) {
    static Segments of(String arn) {
      List<String> parts = new ArrayList<>(List.of(arn.split(":", SEGMENTS)));
      while (parts.size() < SEGMENTS) {
        parts.add("*");
      }
      return new Segments(parts.get(1), parts.get(2), parts.get(3), parts.get(4), parts.get(5));
    }
  }

  private final List<Wildcard> segments = new ArrayList<>();

  /** Most requests repeat an ARN. Threads may race here, since every value is a match. */
  private @Nullable String lastMatch;

  private ArnPattern(String pattern) {
    for (String segment : pattern.split(":", SEGMENTS)) {
      segments.add(new Wildcard(segment));
    }
  }

  /**
   * Compiles a pattern in the syntax of {@link Wildcard}. Most name one table, and are only
   * compared.
   */
  static Predicate<String> compile(String pattern) {
    return Wildcard.isLiteral(pattern) ? pattern::equals : new ArnPattern(pattern);
  }

  static void requireArn(Element element) {
    String text = element.text();
    boolean complete = text.endsWith("*") || text.split(":", SEGMENTS).length == SEGMENTS;
    if (!text.equals("*") && !(text.startsWith("arn:") && complete)) {
      throw element.refuse(
          text + " is not an ARN", "Write * or arn:aws:SERVICE:REGION:ACCOUNT:RESOURCE");
    }
  }

  @Override
  public boolean test(String arn) {
    if (!arn.equals(lastMatch)) {
      if (!matchesSegments(arn)) {
        return false;
      }
      lastMatch = arn;
    }
    return true;
  }

  private boolean matchesSegments(String arn) {
    int last = segments.size() - 1;
    int from = 0;
    for (int i = 0; i < last; i++) {
      int colon = arn.indexOf(':', from);
      if (colon < 0 || !segments.get(i).matches(arn, from, colon)) {
        return false;
      }
      from = colon + 1;
    }
    return segments.get(last).matches(arn, from, arn.length());
  }
}
