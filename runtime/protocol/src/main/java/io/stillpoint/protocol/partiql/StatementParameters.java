package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.NumberRangeException;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import java.util.List;

/**
 * Finds the error with which DynamoDB refuses a statement's parameters. It checks them before the
 * statement, and reads a huge exponent differently than in an item: {@code 1e2147483648} cannot be
 * converted, and {@code 1e2147483647} underflows.
 */
public final class StatementParameters {
  private StatementParameters() {}

  /**
   * Throws the error of the first invalid parameter, if there is one. Binding accepts no invalid
   * parameter, so only a request that has already failed needs this check.
   */
  public static void check(List<Json.Obj> parameters) {
    for (Json.Obj parameter : parameters) {
      try {
        AttributeValues.decode(parameter);
      } catch (FaultException e) {
        if (e.fault() instanceof Fault.NumberOutOfRange(String number, var reason)
            && reason != NumberRangeException.Reason.PRECISION) {
          checkExponent(number);
        }
        throw e;
      }
    }
  }

  private static void checkExponent(String text) {
    DecimalText number = new DecimalText(text);
    if (!number.isConvertible()) {
      throw ServiceException.validation(
          "The parameter cannot be converted to a numeric value: " + text);
    }
    if (number.hasWrappingMagnitude()) {
      throw new FaultException(
          new Fault.NumberOutOfRange(text, NumberRangeException.Reason.UNDERFLOW));
    }
  }
}
