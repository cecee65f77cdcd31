package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A validated ExportTableToPointInTime request. The prefix, time and token are null if absent. */
public record ExportTable(
    TableRef table,
    String bucket,
    @Nullable String prefix,
    @Nullable Instant time,
    FileFormat format,
    @Nullable String token) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ExportTableToPointInTimeInput",
          Shapes.TABLE_NAME.named("TableArn"),
          BackupShapes.BUCKET,
          BackupShapes.BUCKET_OWNER,
          BackupShapes.text("S3Prefix"),
          BackupShapes.TOKEN,
          string("ExportFormat", oneOf("ION", "DYNAMODB_JSON")),
          string("ExportType", oneOf("FULL_EXPORT", "INCREMENTAL_EXPORT")),
          string("S3SseAlgorithm", oneOf("AES256", "KMS")));

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static ExportTable from(Json.Obj request) {
    Parameters.rejectIfPresent(
        new Input(request),
        "IncrementalExportSpecification",
        "FilterSpecification",
        "S3SseKmsKeyId");
    Instant time = BackupShapes.time(new Input(request), "ExportTime");
    Input input = Input.validate(request, SHAPE);
    Map.of("ExportType", "INCREMENTAL_EXPORT", "S3SseAlgorithm", "KMS")
        .forEach((name, value) -> {
          if (value.equals(input.text(name))) {
            throw Parameters.unsupported(name + " " + value);
          }
        });

    return new ExportTable(
        input.table("TableArn"),
        input.requiredText("S3Bucket"),
        input.text("S3Prefix"),
        time,
        Objects.requireNonNullElse(
            input.enumValue("ExportFormat", FileFormat.class), FileFormat.DYNAMODB_JSON),
        input.text("ClientToken"));
  }
}
