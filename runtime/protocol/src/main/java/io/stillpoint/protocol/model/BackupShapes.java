package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.matching;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Declares and decodes the request members that backup, import and export operations share. */
final class BackupShapes {
  /** The service model's pattern, rewritten so that it cannot backtrack on a long string. */
  static final Shape.Member BUCKET =
      string("S3Bucket", present(), maxLength(255), matching("[a-z0-9A-Z][.\\-\\w]*[a-z0-9A-Z]"));

  static final Shape.Member BUCKET_OWNER = string("S3BucketOwner", matching("[0-9]{12}"));
  static final Shape.Member TOKEN = string("ClientToken", matching("^[^\\$]+$"), maxLength(1024));

  private BackupShapes() {}

  static Shape.Member arn(String name) {
    return string(name, present(), minLength(37), maxLength(1024));
  }

  static Shape.Member text(String name) {
    return string(name, maxLength(1024));
  }

  /** Decodes epoch seconds, or returns null if the member is absent. */
  static @Nullable Instant time(Input input, String name) {
    TypeCheck.check(input.object(), Shape.struct("Input", Shape.member(name, Shape.Scalar.DATE)));
    return input.object().get(name) instanceof Json.Num seconds
        ? Instant.ofEpochMilli(Math.round(Double.parseDouble(seconds.text()) * 1000))
        : null;
  }
}
