package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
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
    parameters.forEach(AttributeValues::decode);
  }
}
