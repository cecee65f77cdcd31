package io.stillpoint.bench.load;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Writes and searches the simple JSON of the benchmarks, whose strings need no escapes. */
public final class Json {
  private Json() {}

  /** Fills in a template, in which single quotes stand for double quotes. */
  public static String json(String template, Object... values) {
    return String.format(Locale.ROOT, template.replace('\'', '"'), values);
  }

  /** Returns the strings or numbers of all members with this name, at any depth. */
  public static List<String> values(String member, String json) {
    return Pattern.compile('"' + member + "\":\"?([^\",}]+)")
        .matcher(json)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
