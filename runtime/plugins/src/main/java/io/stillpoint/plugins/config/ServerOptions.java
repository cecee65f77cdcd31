package io.stillpoint.plugins.config;

import io.stillpoint.plugins.Owner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Carries what the server's options define from the launcher to the bundles. */
public final class ServerOptions {
  private ServerOptions() {}

  /** Returns the framework properties for all definitions that options own. */
  public static Map<String, String> toProperties(List<Definition> definitions) {
    Map<String, String> properties = new HashMap<>();
    for (int i = 0; i < definitions.size(); i++) {
      Definition definition = definitions.get(i);
      String prefix = prefix(i);
      properties.put(prefix + "name", definition.owner().name());
      properties.put(prefix + "pid", definition.pid());
      properties.put(prefix + "factory", Boolean.toString(definition.factory()));
      // A bundle cannot list the framework's properties.
      properties.put(prefix + "keys", String.join("\n", definition.values().keySet()));
      definition.values().forEach((key, value) -> properties.put(prefix + "value." + key, value));
    }
    return properties;
  }

  /** Reverses {@link #toProperties}. The function returns null for a property that is unset. */
  static List<Definition> read(UnaryOperator<String> properties) {
    List<Definition> definitions = new ArrayList<>();
    for (int i = 0; properties.apply(prefix(i) + "name") != null; i++) {
      String prefix = prefix(i);
      Map<String, String> values = new HashMap<>();
      properties
          .apply(prefix + "keys")
          .lines()
          .forEach(key -> values.put(key, properties.apply(prefix + "value." + key)));
      definitions.add(
          new Definition(
              Owner.option(properties.apply(prefix + "name")),
              properties.apply(prefix + "pid"),
              Boolean.parseBoolean(properties.apply(prefix + "factory")),
              values));
    }
    return definitions;
  }

  private static String prefix(int index) {
    return "stillpoint.option." + index + ".";
  }
}
