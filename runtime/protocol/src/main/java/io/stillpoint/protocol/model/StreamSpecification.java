package io.stillpoint.protocol.model;

import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.protocol.error.ServiceException;
import org.jspecify.annotations.Nullable;

/**
 * The validated StreamSpecification of a CreateTable or UpdateTable request.
 *
 * @param viewType null to disable the stream
 */
public record StreamSpecification(StreamDefinition.@Nullable ViewType viewType) {
  /** Returns a request's specification, or null if it has none. */
  static @Nullable StreamSpecification from(Input request) {
    Input input = request.struct("StreamSpecification");
    if (input == null) {
      return null;
    }
    if (!input.bool("StreamEnabled", false)) {
      return new StreamSpecification(null);
    }
    if (!input.has("StreamViewType")) {
      throw ServiceException.invalidParameter(
          "StreamViewType must be specified when StreamEnabled is true");
    }
    return new StreamSpecification(
        input.enumValue("StreamViewType", StreamDefinition.ViewType.class));
  }

  public boolean enabled() {
    return viewType != null;
  }
}
