package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.json.Json;
import java.util.List;

/**
 * A literal that may contain parameters. It expands to DynamoDB JSON, so that its value passes the
 * same validation as one in any other request.
 */
@FunctionalInterface
interface ValueTemplate {
  Json.Obj expand(List<Json.Obj> parameters);
}
