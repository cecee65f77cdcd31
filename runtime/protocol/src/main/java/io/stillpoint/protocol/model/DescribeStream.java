package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.Objects;

/**
 * A validated DescribeStream request.
 *
 * @param exclusiveStartShardId empty for the first page
 * @param childrenOnly whether a ShardFilter asks for the children of a shard
 */
public record DescribeStream(
    StreamRef stream, String exclusiveStartShardId, int limit, boolean childrenOnly) {
  private static final int MAX_LIMIT = 100;
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "DescribeStreamInput",
          StreamRef.MEMBER,
          member("Limit", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_LIMIT)),
          string("ExclusiveStartShardId", minLength(28), maxLength(65)),
          member(
              "ShardFilter",
              Shape.struct(
                  "ShardFilter",
                  string("Type", present(), oneOf("CHILD_SHARDS")),
                  string("ShardId", present(), minLength(28), maxLength(65)))));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeStream from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new DescribeStream(
        StreamRef.of(input.requiredText("StreamArn")),
        Objects.requireNonNullElse(input.text("ExclusiveStartShardId"), ""),
        input.clampedInt("Limit", MAX_LIMIT),
        input.has("ShardFilter"));
  }
}
