package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.request.Caller;

/** One operation of the DynamoDB API. Implementations are thread-safe. */
@FunctionalInterface
public interface Operation {
  /**
   * Parses a request and performs all validation that needs no table definition. Does not block.
   *
   * @throws io.stillpoint.engine.error.ServiceException if the request is invalid
   */
  Call parse(Caller caller, Json.Obj body);
}
