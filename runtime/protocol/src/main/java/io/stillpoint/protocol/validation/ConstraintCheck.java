package io.stillpoint.protocol.validation;

import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Violation.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that break their constraints. The request must have passed {@link TypeCheck}.
 */
public final class ConstraintCheck {
  /** DynamoDB reports at most this many violations. */
  private static final int MAX_VIOLATIONS = 10;

  private final List<Violation> violations = new ArrayList<>();

  private ConstraintCheck() {}

  /**
   * Checks a request against the constraints of its shape.
   *
   * @throws FaultException with the violations in member order
   */
  public static void check(Json.Obj request, Shape.Struct shape) {
    ConstraintCheck check = new ConstraintCheck();
    check.checkMembers(null, request, shape);
    if (!check.violations.isEmpty()) {
      throw new FaultException(new Fault.Violations(check.violations));
    }
  }

  private void checkMembers(@Nullable Path parent, Json.Obj object, Shape.Struct shape) {
    for (Shape.Member member : shape.members()) {
      Json value = object.get(member.name());
      for (Constraint constraint : member.constraints()) {
        if (!constraint.isSatisfiedBy(value)) {
          add(new Violation(path(parent, member), value, member.shape(), constraint));
        }
      }
      if (value != null && member.shape().hasConstraints()) {
        checkChildren(path(parent, member), value, member.shape());
      }
    }
  }

  private static Path path(@Nullable Path parent, Shape.Member member) {
    return new Path(parent, member.name(), member.path());
  }

  private void checkChildren(Path path, Json value, Shape shape) {
    if (shape instanceof Shape.Struct struct) {
      checkMembers(path, (Json.Obj) value, struct);
    } else if (shape instanceof Shape.ListOf list) {
      int position = 1;
      for (Json element : ((Json.Arr) value).elements()) {
        checkChild(path.element(Integer.toString(position++)), element, list.element());
      }
    } else if (shape instanceof Shape.MapOf map) {
      for (Map.Entry<String, Json> entry : ((Json.Obj) value).members().entrySet()) {
        checkChild(path.element(Strings.abbreviate(entry.getKey())), entry.getValue(), map.value());
      }
    }
  }

  private void checkChild(Path path, Json value, Shape shape) {
    if (value == Json.Null.INSTANCE) {
      add(new Violation(path, null, shape, Constraint.present()));
    } else {
      checkChildren(path, value, shape);
    }
  }

  private void add(Violation violation) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(violation);
    }
  }
}
