package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.json.Json;

/** One operation of the DynamoDB API. Implementations are thread-safe. */
@FunctionalInterface
public interface Operation {
  /**
   * Parses a request and performs all validation that needs no table definition. Does not block.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the request is invalid
   */
  Call parse(Caller caller, Json.Obj body);
}
