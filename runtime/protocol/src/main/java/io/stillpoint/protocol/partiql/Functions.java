package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import java.util.Set;

/** The functions that each clause has. */
enum Functions {
  CONDITION(
      "size",
      "begins_with",
      "contains",
      "attribute_type",
      "attribute_exists",
      "attribute_not_exists"),
  UPDATE("list_append", "if_not_exists", "set_add", "set_delete");

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
  private final Set<String> names;

  Functions(String... names) {
    this.names = Set.of(names);
  }

  boolean has(Node.Call call) {
    return names.contains(call.function());
  }

  /** Returns the error for a call that cannot stand where it does. */
  ServiceException refuse(Node.Call call) {
    return has(call)
        ? ServiceException.validation(
            "The function is not allowed to be used this way in an expression; function: "
                + call.function())
        : Refusals.at(call.token(), "Unrecognized function: " + call.function());
  }
}
