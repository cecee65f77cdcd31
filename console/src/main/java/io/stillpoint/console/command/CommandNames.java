package io.stillpoint.console.command;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Relates what an operator has typed to the names that exist. */
public final class CommandNames {
  /** The names that OPS-1 requires for commands that are listed under what they act on. */
  private static final Map<String, String> ALIASES =
      Map.of(
          "backend:swap",
          "swap:start",
          "backend:copy",
          "instance:copy",
          "backend:diag",
          "instance:diag",
          "backend:info",
          "instance:info",
          "backend:quarantine",
          "instance:quarantine");

  private CommandNames() {}

  /** Returns the name of the command that an alias stands for. Any other name stays as it is. */
  static String resolve(String name) {
    return ALIASES.getOrDefault(name, name);
  }

  /** Returns a command's name and its aliases. */
  public static List<String> withAliases(String name) {
    return Stream.concat(
            Stream.of(name), ALIASES.keySet().stream().filter(alias -> resolve(alias).equals(name)))
        .toList();
  }
}
