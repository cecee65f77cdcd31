package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;

/**
 * A request that changes a table's definition. It keeps its JSON, so that it can be stored and
 * finished later if the table's instance is slow.
 */
public interface TableChange {
  TableRef table();

  /** Returns the name of the API operation. */
  String operation();

  /** Returns the request as the client sent it. */
  Json.Obj body();
}
