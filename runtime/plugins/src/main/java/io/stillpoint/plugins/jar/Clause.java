package io.stillpoint.plugins.jar;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One clause of a manifest header (OSGi Core 1.3.2), such as {@code
 * a;b;version="[1,2)";resolution:=optional}.
 *
 * @param names the packages, bundles or namespaces; never empty
 * @param attributes the {@code name=value} pairs, with type suffixes removed from the names
 * @param directives the {@code name:=value} pairs
 */
public record Clause(
    List<String> names, Map<String, String> attributes, Map<String, String> directives) {
  public Clause {
    names = List.copyOf(names);
    attributes = Map.copyOf(attributes);
    directives = Map.copyOf(directives);
  }

  /** Parses a header, skipping clauses without a name. Returns an empty list for null. */
  public static List<Clause> parse(String header) {
    if (header == null || header.isBlank()) {
      return List.of();
    }
    return split(header, ',').stream()
        .map(Clause::clause)
        .filter(clause -> !clause.names().isEmpty())
        .toList();
  }

  private static Clause clause(String text) {
    List<String> names = new ArrayList<>();
    Map<String, String> attributes = new LinkedHashMap<>();
    Map<String, String> directives = new LinkedHashMap<>();
    for (String part : split(text, ';')) {
      int equals = part.indexOf('=');
      if (equals < 0) {
        names.add(part);
      } else if (part.charAt(Math.max(0, equals - 1)) == ':') {
        directives.put(part.substring(0, equals - 1).strip(), value(part, equals));
      } else {
        String name = part.substring(0, equals).strip();
        int type = name.indexOf(':');
        attributes.put(type < 0 ? name : name.substring(0, type).strip(), value(part, equals));
      }
    }
    return new Clause(names, attributes, directives);
  }

  private static String value(String part, int equals) {
    String value = part.substring(equals + 1).strip();
    return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
        ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1")
        : value;
  }

  /** Splits at each separator outside quotes, and drops empty parts. */
  private static List<String> split(String text, char separator) {
    List<String> parts = new ArrayList<>();
    boolean quoted = false;
    int from = 0;
    for (int i = 0; i <= text.length(); i++) {
      if (i == text.length() || (text.charAt(i) == separator && !quoted)) {
        String part = text.substring(from, i).strip();
        if (!part.isEmpty()) {
          parts.add(part);
        }
        from = i + 1;
      } else if (text.charAt(i) == '\\') {
        i++;
      } else if (text.charAt(i) == '"') {
        quoted = !quoted;
      }
    }
    return parts;
  }
}
