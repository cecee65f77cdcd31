package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads and validates the filters that an operator gives. */
final class FilterCriteria {
  /**
   * Lambda's highest quota (Developer Guide, "Control which events Lambda sends to your function").
   */
  private static final int MAX_PATTERNS = 10;

  /** From Lambda's API Reference, Filter. */
  private static final int MAX_LENGTH = 4_096;

  /**
   * Event Ruler expands each combination of alternatives, so a short pattern could fill the heap.
   */
  private static final int MAX_COMBINATIONS = 1_000;

  private static final String OR = "$or";
  private static final List<String> RECORD_FIELDS =
      List.of(
          "eventName",
          "dynamodb",
          "userIdentity",
          "eventID",
          "eventVersion",
          "eventSource",
          "eventSourceARN",
          "awsRegion");

  private FilterCriteria() {}

  /**
   * Returns the patterns in filters, each of which is a pattern or Lambda's FilterCriteria.
   *
   * @throws AdminException if any is invalid
   */
  static List<String> patternsOf(List<String> filters) {
    try {
      List<String> patterns = filters.stream().flatMap(filter -> unwrap(filter).stream()).toList();
      require(
          patterns.size() <= MAX_PATTERNS,
          "a trigger can have " + MAX_PATTERNS + " patterns at most");
      patterns.forEach(FilterCriteria::check);
      RecordFilter.of(patterns);
      return patterns;
    } catch (IllegalArgumentException e) {
      throw new AdminException(
          "Cannot use --filter: "
              + e.getMessage()
              + ". A pattern looks like {\"eventName\":[\"INSERT\"]}.");
    }
  }

  private static List<String> unwrap(String filter) {
    JsonFields json = JsonFields.parse(Bytes.utf8(filter));
    JsonFields criteria = hasOnly(json, "FilterCriteria") ? json.child("FilterCriteria") : json;
    return hasOnly(criteria, "Filters")
        ? criteria.children("Filters").stream().map(each -> each.text("Pattern")).toList()
        : List.of(filter);
  }

  private static boolean hasOnly(JsonFields json, String name) {
    return json.object().members().keySet().equals(Set.of(name));
  }

  private static void check(String pattern) {
    require(
        pattern.length() <= MAX_LENGTH, "a pattern can have " + MAX_LENGTH + " characters at most");
    JsonFields json = JsonFields.parse(Bytes.utf8(pattern));
    checkFields(json);
    require(
        combinations(json.object()) <= MAX_COMBINATIONS,
        "the uses of $or make over " + MAX_COMBINATIONS + " combinations");
  }

  /** A misspelled field would filter out every record. */
  private static void checkFields(JsonFields pattern) {
    for (String name : pattern.object().members().keySet()) {
      if (name.equals(OR)) {
        pattern.children(OR).forEach(FilterCriteria::checkFields);
      } else {
        require(
            RECORD_FIELDS.contains(name.split("\\.", 2)[0]),
            "a record has no field '" + name + "', only " + String.join(", ", RECORD_FIELDS));
      }
    }
  }

  private static double combinations(Json pattern) {
    double product = 1;
    if (pattern instanceof Json.Obj object) {
      for (Map.Entry<String, Json> member : object.members().entrySet()) {
        product *=
            member.getKey().equals(OR) && member.getValue() instanceof Json.Arr choices
                ? Math.max(
                    1, choices.elements().stream().mapToDouble(FilterCriteria::combinations).sum())
                : combinations(member.getValue());
      }
    }
    return product;
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
