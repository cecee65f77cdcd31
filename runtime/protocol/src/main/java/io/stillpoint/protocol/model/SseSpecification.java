package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated SSESpecification.
 *
 * @param keyId a KMS key's ID, alias or ARN; null for the default key
 */
public record SseSpecification(boolean enabled, @Nullable String keyId) {
  static final Shape SHAPE =
      Shape.struct(
          "SSESpecification",
          member("Enabled", Shape.Scalar.BOOLEAN),
          string("SSEType", Constraint.oneOf("AES256", "KMS")),
          string("KMSMasterKeyId", Constraint.maxLength(2048)));

  /** Decodes the structure, or returns null for null. */
  static @Nullable SseSpecification from(@Nullable Input input) {
    if (input == null) {
      return null;
    }
    boolean enabled = input.bool("Enabled", input.has("SSEType"));
    for (String member : List.of("SSEType", "KMSMasterKeyId")) {
      if (!enabled && input.has(member)) {
        throw ServiceException.invalidParameter(
            member + " can not be specified if Enabled is false");
      }
    }
    if ("AES256".equals(input.text("SSEType"))) {
      throw ServiceException.invalidParameter("SSEType AES256 is not supported");
    }
    if (input.has("KMSMasterKeyId") && !input.has("SSEType")) {
      throw ServiceException.invalidParameter(
          "SSEType KMS is required if KMSMasterKeyId is specified");
    }
    return new SseSpecification(enabled, input.text("KMSMasterKeyId"));
  }
}
