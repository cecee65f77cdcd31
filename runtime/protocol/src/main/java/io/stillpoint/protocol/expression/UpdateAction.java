package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One SET, REMOVE, ADD or DELETE action of an UpdateExpression, with its placeholders resolved. */
sealed interface UpdateAction {
  /** The change that an action makes at its target path. */
  sealed interface Effect {
    /** Stores a value at the path. */
    record Put(AttributeValue value) implements Effect {}

    /** Removes the value at the path, if there is one. */
    record Remove() implements Effect {}

    /** Leaves the path unchanged. */
    record Keep() implements Effect {}

    /** Fails the update because a SET action references a missing attribute. */
    record Missing() implements Effect {}
  }

  /**
   * Evaluates the action.
   *
   * @param scope the item before the update; actions do not see each other's effects
   * @param current the item's value at the target path, or null
   * @throws io.stillpoint.protocol.error.ServiceException if an operand has the wrong type
   */
  Effect effect(Scope scope, @Nullable AttributeValue current);

  /** Returns whether the action creates the item when it does not exist. */
  boolean createsItem();

  /** {@code SET path = value}. */
  record Assign(Operand value) implements UpdateAction {
    @Override
    public Effect effect(Scope scope, @Nullable AttributeValue current) {
      AttributeValue result = value.evaluate(scope);
      return result == null ? new Effect.Missing() : new Effect.Put(result);
    }

    @Override
    public boolean createsItem() {
      return true;
    }
  }

  /** {@code REMOVE path}. */
  record Remove() implements UpdateAction {
    @Override
    public Effect effect(Scope scope, @Nullable AttributeValue current) {
      return new Effect.Remove();
    }

    @Override
    public boolean createsItem() {
      return false;
    }
  }

  /** {@code ADD path value}: adds to a number or set, or stores the value if the path is absent. */
  record Add(AttributeValue value) implements UpdateAction {
    @Override
    public Effect effect(Scope scope, @Nullable AttributeValue current) {
      if (current == null) {
        return new Effect.Put(value);
      }
      if (current.type() != value.type()) {
        throw Operand.incorrectType();
      }
      if (current instanceof AttributeValue.N number) {
        return new Effect.Put(Operand.sum(number, ((AttributeValue.N) value).value()));
      }
      return new Effect.Put(union(current, value));
    }

    @Override
    public boolean createsItem() {
      return true;
    }

    private static AttributeValue union(AttributeValue a, AttributeValue b) {
      if (a instanceof AttributeValue.SS x) {
        return new AttributeValue.SS(union(x.values(), ((AttributeValue.SS) b).values()));
      }
      if (a instanceof AttributeValue.NS x) {
        return new AttributeValue.NS(union(x.values(), ((AttributeValue.NS) b).values()));
      }
      return new AttributeValue.BS(
          union(((AttributeValue.BS) a).values(), ((AttributeValue.BS) b).values()));
    }

    private static <T> List<T> union(List<T> a, List<T> b) {
      Set<T> union = new LinkedHashSet<>(a);
      union.addAll(b);
      return new ArrayList<>(union);
    }
  }

  /**
   * {@code DELETE path value}: removes members from a set, and removes the set if it becomes empty.
   */
  record Delete(AttributeValue value) implements UpdateAction {
    @Override
    public Effect effect(Scope scope, @Nullable AttributeValue current) {
      if (current == null) {
        return new Effect.Keep();
      }
      if (current.type() != value.type()) {
        throw Operand.incorrectType();
      }
      AttributeValue rest = difference(current, value);
      return rest == null ? new Effect.Remove() : new Effect.Put(rest);
    }

    @Override
    public boolean createsItem() {
      return false;
    }

    private static @Nullable AttributeValue difference(AttributeValue a, AttributeValue b) {
      if (a instanceof AttributeValue.SS x) {
        List<String> rest = difference(x.values(), ((AttributeValue.SS) b).values());
        return rest.isEmpty() ? null : new AttributeValue.SS(rest);
      }
      if (a instanceof AttributeValue.NS x) {
        var rest = difference(x.values(), ((AttributeValue.NS) b).values());
        return rest.isEmpty() ? null : new AttributeValue.NS(rest);
      }
      var rest = difference(((AttributeValue.BS) a).values(), ((AttributeValue.BS) b).values());
      return rest.isEmpty() ? null : new AttributeValue.BS(rest);
    }

    private static <T> List<T> difference(List<T> a, List<T> b) {
      Set<T> difference = new LinkedHashSet<>(a);
      b.forEach(difference::remove);
      return new ArrayList<>(difference);
    }
  }

  /** Checks the target's type before an action, with DynamoDB's error for AttributeUpdates. */
  record Typed(AttributeValue.Type type, UpdateAction action) implements UpdateAction {
    @Override
    public Effect effect(Scope scope, @Nullable AttributeValue current) {
      if (current != null && current.type() != type) {
        throw ServiceException.validation("Type mismatch for attribute to update");
      }
      return action.effect(scope, current);
    }

    @Override
    public boolean createsItem() {
      return action.createsItem();
    }
  }
}
