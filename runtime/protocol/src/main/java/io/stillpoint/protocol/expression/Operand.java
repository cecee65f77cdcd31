package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.NumberRangeException;
import io.stillpoint.protocol.error.ServiceException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An operand of a condition or update, with its placeholders resolved. */
sealed interface Operand {
  /**
   * Evaluates the operand against an item.
   *
   * @return the value, or null if the operand references a missing attribute
   * @throws ServiceException if an update function receives the wrong type, or a sum is out of
   *     range
   */
  @Nullable AttributeValue evaluate(Scope scope);

  /** Returns the operand's static type, or null if the type depends on the item. */
  default AttributeValue.@Nullable Type type() {
    return null;
  }

  /** A document path. */
  record Reference(DocumentPath path) implements Operand {
    @Override
    public @Nullable AttributeValue evaluate(Scope scope) {
      return scope.valueAt(path);
    }
  }

  /** A value of ExpressionAttributeValues. */
  record Constant(AttributeValue value) implements Operand {
    @Override
    public AttributeValue evaluate(Scope scope) {
      return scope.constant(value);
    }

    @Override
    public AttributeValue.Type type() {
      return value.type();
    }
  }

  /** A condition as a Boolean value, which only PartiQL allows. */
  record Truth(Predicate<Scope> condition) implements Operand {
    @Override
    public AttributeValue evaluate(Scope scope) {
      return new AttributeValue.Bool(condition.test(scope));
    }

    @Override
    public AttributeValue.Type type() {
      return AttributeValue.Type.BOOL;
    }
  }

  /** {@code size(argument)}. */
  record Size(Operand argument) implements Operand {
    @Override
    public @Nullable AttributeValue evaluate(Scope scope) {
      return Values.size(argument.evaluate(scope));
    }

    @Override
    public AttributeValue.Type type() {
      return AttributeValue.Type.N;
    }
  }

  /** {@code if_not_exists(path, otherwise)}. */
  record IfNotExists(DocumentPath path, Operand otherwise) implements Operand {
    @Override
    public @Nullable AttributeValue evaluate(Scope scope) {
      AttributeValue present = scope.valueAt(path);
      return present != null ? present : otherwise.evaluate(scope);
    }
  }

  /** {@code list_append(first, second)}. */
  record ListAppend(Operand first, Operand second) implements Operand {
    @Override
    public @Nullable AttributeValue evaluate(Scope scope) {
      AttributeValue.L head = require(AttributeValue.L.class, first.evaluate(scope));
      AttributeValue.L tail = require(AttributeValue.L.class, second.evaluate(scope));
      if (head == null || tail == null) {
        return null;
      }
      List<AttributeValue> joined = new ArrayList<>(head.values());
      joined.addAll(tail.values());
      return new AttributeValue.L(joined);
    }
  }

  /** {@code left + right} or {@code left - right}. */
  record Arithmetic(boolean minus, Operand left, Operand right) implements Operand {
    @Override
    public @Nullable AttributeValue evaluate(Scope scope) {
      AttributeValue.N a = require(AttributeValue.N.class, left.evaluate(scope));
      AttributeValue.N b = require(AttributeValue.N.class, right.evaluate(scope));
      if (a == null || b == null) {
        return null;
      }
      return sum(a, minus ? b.value().negate() : b.value());
    }
  }

  /**
   * Adds two numbers.
   *
   * @throws ServiceException if the sum is out of range; DynamoDB also reports more than 38
   *     significant digits as an overflow
   */
  static AttributeValue sum(AttributeValue.N a, BigDecimal b) {
    try {
      return new AttributeValue.N(a.value().add(b));
    } catch (NumberRangeException e) {
      throw ServiceException.validation(
          e.reason() == NumberRangeException.Reason.UNDERFLOW
              ? "Number underflow. Attempting to store a number with magnitude smaller than"
                  + " supported range"
              : "Number overflow. Attempting to store a number with magnitude larger than"
                  + " supported range");
    }
  }

  /** Casts a value to the required type, passing null through. */
  private static <T extends AttributeValue> @Nullable T require(
      Class<T> type, @Nullable AttributeValue value) {
    if (value != null && !type.isInstance(value)) {
      throw incorrectType();
    }
    return type.cast(value);
  }

  /** Creates the error for an update that is applied to an attribute of the wrong type. */
  static ServiceException incorrectType() {
    return ServiceException.validation(
        "An operand in the update expression has an incorrect data type");
  }
}
