package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import org.jspecify.annotations.Nullable;

/**
 * The members that Stillpoint reads from a request for a feature that exists only in AWS.
 *
 * @param indexName null if absent
 * @param action the ContributorInsightsAction, or null
 */
public record AwsOnlyRequest(TableRef table, @Nullable String indexName, @Nullable String action) {
  private static final Shape.Struct LIST_SHAPE =
      Shape.struct(
          "ListInput",
          Shapes.optionalTable("TableName"),
          Shapes.optionalTable("ExclusiveStartGlobalTableName"),
          Shapes.LIMIT,
          Shape.member("MaxResults", Shape.Scalar.INTEGER, Constraint.atMost(100)));

  private static final Shape.Struct DESTINATION_SHAPE =
      Shape.struct("KinesisStreamingDestinationInput", Shapes.TABLE_NAME, StreamRef.MEMBER);

  /** A request that enables, updates or disables a table's Kinesis destination. */
  public record Destination(TableRef table, String streamArn) {
    /** Validates and decodes a request body, or throws DynamoDB's error. */
    public static Destination from(Json.Obj request) {
      Input input = Input.validate(request, DESTINATION_SHAPE);
      return new Destination(input.table("TableName"), input.requiredText("StreamArn"));
    }
  }

  /**
   * Validates ListGlobalTables or ListContributorInsights, or throws DynamoDB's error.
   *
   * @return the table that the request names, or null
   */
  public static @Nullable TableRef checkListing(Json.Obj request) {
    Input input = Input.validate(request, LIST_SHAPE);
    return input.has("TableName") ? input.table("TableName") : null;
  }

  /**
   * Decodes a request body, or throws a {@code ServiceException} if it is invalid.
   *
   * @param tableMember the required member that holds the table's name or ARN
   */
  public static AwsOnlyRequest from(Json.Obj request, String tableMember) {
    Shape.Member table = Shapes.TABLE_NAME.named(tableMember);
    Input input =
        Input.validate(
            request,
            Shape.struct(
                "Input",
                table,
                Shapes.INDEX_NAME,
                string("ContributorInsightsAction", Constraint.oneOf("ENABLE", "DISABLE")),
                string(
                    "ContributorInsightsMode",
                    Constraint.oneOf("ACCESSED_AND_THROTTLED_KEYS", "THROTTLED_KEYS"))));
    return new AwsOnlyRequest(
        input.table(tableMember), input.text("IndexName"), input.text("ContributorInsightsAction"));
  }
}
