package io.stillpoint.protocol.model;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses null and missing members of a SearchVectors request. DynamoDB reads this operation with a
 * stricter parser than the others, which answers before any constraint is checked.
 *
 * <p>The positions in its messages are those in the request without whitespace, as SDKs send it.
 */
final class SearchVectorsMembers {
  private static final List<String> REQUIRED =
      List.of("TableName", "IndexName", "SearchVector", "TopK");

  /** What that parser calls the type of each member. */
  private static final Map<String, String> TYPES =
      Map.of(
          "TableName", "a string",
          "IndexName", "a string",
          "SearchVector", "a sequence",
          "TopK", "i32",
          "SearchConditionExpression", "a string",
          "ProjectionExpression", "a string",
          "ExpressionAttributeNames", "a map",
          "ExpressionAttributeValues", "a map",
          "ReturnConsumedCapacity", "a string");

  private SearchVectorsMembers() {}

  static void check(Json.Obj request) {
    Map<String, Json> read = new LinkedHashMap<>();
    request
        .members()
        .forEach((name, value) -> {
          read.put(name, value);
          if (value == Json.Null.INSTANCE && TYPES.containsKey(name)) {
            throw new ServiceException(
                ErrorType.SERIALIZATION,
                "invalid type: null, expected "
                    + TYPES.get(name)
                    + at(lengthOf(read) - "}".length()));
          }
        });
    for (String name : REQUIRED) {
      if (!read.containsKey(name)) {
        throw ServiceException.validation("missing field `" + name + "`" + at(lengthOf(read)));
      }
    }
  }

  private static int lengthOf(Map<String, Json> members) {
    return new JsonWriter().object().members(members).endObject().length();
  }

  private static String at(int column) {
    return " at line 1 column " + column;
  }
}
