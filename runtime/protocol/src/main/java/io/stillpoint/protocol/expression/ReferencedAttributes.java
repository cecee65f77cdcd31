package io.stillpoint.protocol.expression;

import io.stillpoint.protocol.error.ServiceException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The top-level attributes that an expression references.
 *
 * @param mentioned the top-level name of each path, in expression order and with duplicates
 * @param nested the names that the expression dereferences with {@code .} or {@code []}
 */
public record ReferencedAttributes(List<String> mentioned, Set<String> nested) {
  public ReferencedAttributes {
    mentioned = List.copyOf(mentioned);
    nested = nested.isEmpty() ? Set.of() : Set.copyOf(nested);
  }

  /** Returns the distinct top-level names, in expression order. */
  public Set<String> all() {
    return new LinkedHashSet<>(mentioned);
  }

  /**
   * Checks that the expression does not dereference a key attribute.
   *
   * @param keys the key attribute names, in the order in which to check them
   * @param label {@code Key} for a table or {@code IndexKey} for an index; appears in the error
   * @throws ServiceException naming the first dereferenced key
   */
  public void requireScalar(Collection<String> keys, String label) {
    for (String key : keys) {
      if (nested.contains(key)) {
        throw ServiceException.validation(
            "Key attributes must be scalars; list random access '[]' and map lookup '.' are not"
                + " allowed: "
                + label
                + ": "
                + key);
      }
    }
  }
}
