package io.stillpoint.protocol.validation;

import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks a request's constraints and reports the violations in one message, as DynamoDB does:
 * {@code 2 validation errors detected: Value '…' at 'tableName' failed to satisfy constraint: …}.
 * The request must have passed {@link TypeCheck}.
 */
public final class ConstraintCheck {
  /** DynamoDB reports at most this many violations. */
  private static final int MAX_ERRORS = 10;

  private final List<String> errors = new ArrayList<>();

  private ConstraintCheck() {}

  /**
   * Checks a request against the constraints of its shape.
   *
   * @throws ServiceException a ValidationException that lists the violations in member order
   */
  public static void check(Json.Obj request, Shape.Struct shape) {
    ConstraintCheck check = new ConstraintCheck();
    if (hasEmptyTableName(request, shape)) {
      // DynamoDB reports nothing else in this case.
      check.addViolation(
          "tableName", request.get("TableName"), Shape.Scalar.STRING, Constraint.minLength(1));
    } else {
      check.checkMembers("", request, shape);
    }
    if (!check.errors.isEmpty()) {
      throw ServiceException.validation(
          check.errors.size()
              + (check.errors.size() == 1 ? " validation error" : " validation errors")
              + " detected: "
              + String.join("; ", check.errors));
    }
  }

  private static boolean hasEmptyTableName(Json.Obj request, Shape.Struct shape) {
    return request.get("TableName") instanceof Json.Str name
        && name.value().isEmpty()
        && shape.members().stream().anyMatch(member -> member.name().equals("TableName"));
  }

  private void checkMembers(String prefix, Json.Obj object, Shape.Struct shape) {
    for (Shape.Member member : shape.members()) {
      Json value = object.get(member.name());

      for (Constraint constraint : member.constraints()) {
        if (!constraint.isSatisfiedBy(value)) {
          addViolation(prefix + member.path(), value, member.shape(), constraint);
        }
      }
      if (value != null && member.shape().hasConstraints()) {
        checkChildren(prefix + member.path(), value, member.shape());
      }
    }
  }

  private void checkChildren(String path, Json value, Shape shape) {
    if (shape instanceof Shape.Struct struct) {
      checkMembers(path + ".", (Json.Obj) value, struct);
    } else if (shape instanceof Shape.ListOf list) {
      int position = 1;
      for (Json element : ((Json.Arr) value).elements()) {
        checkChild(path + "." + position++ + ".member", element, list.element());
      }
    } else if (shape instanceof Shape.MapOf map) {
      for (Map.Entry<String, Json> entry : ((Json.Obj) value).members().entrySet()) {
        // The path is copied for each element below it.
        checkChild(
            path + "." + Strings.abbreviate(entry.getKey()) + ".member",
            entry.getValue(),
            map.value());
      }
    }
  }

  private void checkChild(String path, Json value, Shape shape) {
    if (value == Json.Null.INSTANCE) {
      addViolation(path, null, shape, Constraint.present());
    } else {
      checkChildren(path, value, shape);
    }
  }

  private void addViolation(String path, @Nullable Json value, Shape shape, Constraint constraint) {
    if (errors.size() < MAX_ERRORS) {
      String formatted =
          value == null ? "null" : "'" + ErrorValueFormatter.format(value, shape) + "'";
      errors.add(
          // A capital letter marks a member declared with Member.withoutValue.
          (Character.isUpperCase(path.charAt(0)) ? "Value" : "Value " + formatted)
              + " at '"
              + path
              + "' failed to satisfy constraint: "
              + constraint.message());
    }
  }
}
