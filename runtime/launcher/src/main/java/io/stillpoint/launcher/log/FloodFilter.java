package io.stillpoint.launcher.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the audit events that get their own line, and counts the others in bounded memory. The
 * more varied a flood is, the fewer fields its counts keep. Not thread-safe.
 */
final class FloodFilter {
  /** Limits both the events that get a line and the counts by client. */
  static final int MAX_KINDS = 200;

  private static final Set<String> CLIENT_FIELDS =
      Set.of("source", "user", "claimedKey", "account", "address", "result", "error");

  private final Map<Map<String, String>, Long> omitted = new LinkedHashMap<>();

  /** Reduces {@code ROLE/SESSION} to {@code ROLE/*}, because clients name their own sessions. */
  static String groupOf(String user) {
    int slash = user.indexOf('/');
    return slash < 0 ? user : user.substring(0, slash) + "/*";
  }

  /** Returns whether to write an event. Otherwise it counts toward a summary. */
  boolean admit(Map<String, String> event) {
    Map<String, String> kind = new LinkedHashMap<>(event);
    kind.remove("requestId");
    if (!omitted.containsKey(kind)) {
      if (omitted.size() < MAX_KINDS) {
        omitted.put(kind, 0L);
        return true;
      }
      kind.keySet().retainAll(CLIENT_FIELDS);
      kind.computeIfPresent("user", (field, user) -> groupOf(user));
      if (omitted.size() >= 2 * MAX_KINDS && !omitted.containsKey(kind)) {
        kind.keySet().retainAll(Set.of("source", "user", "result", "error"));
      }
    }
    omitted.merge(kind, 1L, Long::sum);
    return false;
  }

  /** Returns the summaries of the omitted events, each with a {@code count}. */
  List<Map<String, Object>> summaries() {
    List<Map<String, Object>> summaries = new ArrayList<>();
    omitted.forEach((kind, count) -> {
      if (count > 0) {
        Map<String, Object> summary = new LinkedHashMap<>(kind);
        summary.put("count", count);
        summaries.add(summary);
      }
    });
    return summaries;
  }
}
