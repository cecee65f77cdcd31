package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A validated GetShardIterator request.
 *
 * @param sequenceNumber null unless the type refers to one
 * @param timestamp null unless the type is AT_TIMESTAMP
 */
public record GetShardIterator(
    StreamRef stream,
    String shardId,
    Type type,
    @Nullable String sequenceNumber,
    @Nullable Instant timestamp) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "GetShardIteratorInput",
          StreamRef.MEMBER,
          string("ShardId", present(), minLength(28), maxLength(65)),
          string(
              "ShardIteratorType",
              present(),
              oneOf(
                  "AFTER_SEQUENCE_NUMBER",
                  "LATEST",
                  "AT_TIMESTAMP",
                  "AT_SEQUENCE_NUMBER",
                  "TRIM_HORIZON")),
          string("SequenceNumber", minLength(21), maxLength(40)));

  /** The values of ShardIteratorType. */
  public enum Type {
    TRIM_HORIZON,
    LATEST,
    AT_TIMESTAMP,
    AT_SEQUENCE_NUMBER,
    AFTER_SEQUENCE_NUMBER
  }

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static GetShardIterator from(Json.Obj request) {
    Instant timestamp = BackupShapes.time(new Input(request), "Timestamp");
    Input input = Input.validate(request, SHAPE);
    Type type = input.requiredEnumValue("ShardIteratorType", Type.class);
    if (type == Type.AT_TIMESTAMP && (timestamp == null || !timestamp.isAfter(Instant.EPOCH))) {
      throw ServiceException.invalidParameter(
          "Valid timestamp must be provided when the iterator type is AT_TIMESTAMP");
    }
    if (type != Type.AT_TIMESTAMP && timestamp != null) {
      throw superfluous("Timestamp");
    }
    boolean byNumber = type == Type.AT_SEQUENCE_NUMBER || type == Type.AFTER_SEQUENCE_NUMBER;
    if (!byNumber && input.has("SequenceNumber")) {
      throw superfluous("SequenceNumber");
    }
    if (byNumber && !input.has("SequenceNumber")) {
      throw ServiceException.validation(
          "Must either specify (1) AT_SEQUENCE_NUMBER or AFTER_SEQUENCE_NUMBER and a SequenceNumber or (2) TRIM_HORIZON or LATEST and no SequenceNumber");
    }
    return new GetShardIterator(
        StreamRef.of(input.requiredText("StreamArn")),
        input.requiredText("ShardId"),
        type,
        input.text("SequenceNumber"),
        timestamp);
  }

  private static ServiceException superfluous(String member) {
    return ServiceException.invalidParameter(
        member + " should not be passed for this iterator type");
  }
}
