package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The values of a request's condition keys. A value may be computed only when it is asked for. */
@FunctionalInterface
public interface RequestContext {
  RequestContext EMPTY = key -> List.of();

  /**
   * Returns a key's values, or none if the request lacks the key.
   *
   * @param key in lower case, including the name of any tag, as in {@code aws:principaltag/tenant}
   */
  List<String> values(String key);

  /**
   * Returns the keys for tags. Tags whose names differ only in case give one key several values.
   *
   * @param prefix such as {@link ConditionKeys#PRINCIPAL_TAG}
   */
  static RequestContext ofTags(String prefix, Map<String, String> tags) {
    Map<String, List<String>> values = new HashMap<>();
    tags.forEach((name, value) ->
        values
            .computeIfAbsent(prefix + name.toLowerCase(Locale.ROOT), key -> new ArrayList<>())
            .add(value));
    return key -> values.getOrDefault(key, List.of());
  }

  /** Returns a context that asks the other one for the keys that this one lacks. */
  default RequestContext or(RequestContext other) {
    return key -> {
      List<String> own = values(key);
      return own.isEmpty() ? other.values(key) : own;
    };
  }
}
