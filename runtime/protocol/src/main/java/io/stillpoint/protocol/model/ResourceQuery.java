package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects one page of backups, imports or exports, in ID order.
 *
 * @param table null for all tables
 * @param afterId the last ID of the previous page, or empty
 */
public record ResourceQuery(@Nullable TableRef table, int limit, String afterId) {
  /**
   * Validates and decodes the named members of a request. The start member ends with a slash and an
   * ID.
   */
  public static ResourceQuery from(
      Json.Obj request, String table, String limit, int maxLimit, String start) {
    Input input =
        Input.validate(
            request,
            Shape.struct(
                "ListInput",
                Shapes.optionalTable(table),
                member(limit, Shape.Scalar.INTEGER, atLeast(1), atMost(maxLimit)),
                BackupShapes.text(start)));
    String after = Objects.requireNonNullElse(input.text(start), "");
    if (input.has(start) && !after.matches(".*/\\d{14}-\\p{XDigit}{8}")) {
      throw Input.invalid("Invalid " + start + ": " + after);
    }
    return new ResourceQuery(
        input.has(table) ? input.table(table) : null,
        input.clampedInt(limit, maxLimit),
        after.substring(after.lastIndexOf('/') + 1));
  }

  /**
   * Returns whether a resource of a table matches this query, in a listing with the oldest first.
   */
  public boolean selects(TableDefinition owner, String id) {
    return id.compareTo(afterId) > 0 && covers(owner);
  }

  /** Like {@link #selects}, in a listing with the newest first. */
  public boolean selectsBackward(TableDefinition owner, String id) {
    return (afterId.isEmpty() || id.compareTo(afterId) < 0) && covers(owner);
  }

  private boolean covers(TableDefinition owner) {
    return table == null || table.name().equals(owner.name());
  }
}
