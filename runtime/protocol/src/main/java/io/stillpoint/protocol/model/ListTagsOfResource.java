package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import org.jspecify.annotations.Nullable;

/**
 * A validated ListTagsOfResource request. The stream is null if it asks for the tags of the table.
 */
public record ListTagsOfResource(TableRef table, @Nullable StreamRef stream) {
  private static final Shape.Struct SHAPE =
      Shape.struct("ListTagsOfResourceInput", string("ResourceArn"), string("NextToken"));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ListTagsOfResource from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    TableRef table = TableParameters.resource(input);
    // All tags fit on one page, so no token is ever issued.
    if (input.has("NextToken") && !input.requiredText("NextToken").isEmpty()) {
      throw ServiceException.invalidParameter("Invalid NextToken");
    }
    return new ListTagsOfResource(table, TableParameters.stream(input));
  }
}
