package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.request.Caller;

/** One operation of the DynamoDB API. Any thread. */
@FunctionalInterface
public interface Operation {
  /**
   * Reads and checks all of a request that needs no table. Does not block.
   *
   * @throws io.stillpoint.engine.error.ServiceException if the service would refuse it
   */
  Call parse(Caller caller, Json.Obj body);
}
