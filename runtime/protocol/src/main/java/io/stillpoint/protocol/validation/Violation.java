package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * A member that breaks one constraint.
 *
 * @param value null if the member is absent
 */
public record Violation(Path path, @Nullable Json value, Shape shape, Constraint constraint) {
  /**
   * The place of a member in a request. Its text is built only for an error.
   *
   * @param parent null for a member of the request itself
   * @param name the last step as the request spells it, such as {@code TableName}
   * @param field the last step as the older layer spells it, such as {@code tableName}
   */
  public record Path(@Nullable Path parent, String name, String field) {
    /** Returns the place of an element of this list or map. */
    Path element(String positionOrKey) {
      String step = positionOrKey + ".member";
      return new Path(this, step, step);
    }

    /** Returns a path such as {@code RequestItems.Shop.member.Keys}. */
    String names() {
      return parent == null ? name : parent.names() + "." + name;
    }

    /** Returns a path such as {@code requestItems.Shop.member.keys}. */
    String fields() {
      return parent == null ? field : parent.fields() + "." + field;
    }
  }

  boolean is(Constraint.Kind kind) {
    return constraint.kind() == kind;
  }

  /** Returns whether this is the given member of the request itself. */
  boolean isAt(String member) {
    return path.parent() == null && path.name().equals(member);
  }

  /** Returns the same member, as a violation of another constraint. */
  Violation of(Constraint other) {
    return new Violation(path, value, shape, other);
  }
}
