package io.stillpoint.engine.model;

import io.stillpoint.engine.json.Json;

/** A DescribeLimits request, which has no parameters. */
public record DescribeLimits() {
  /** Accepts any request body. */
  public static DescribeLimits from(Json.Obj request) {
    return new DescribeLimits();
  }
}
