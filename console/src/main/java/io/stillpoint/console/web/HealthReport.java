package io.stillpoint.console.web;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.stillpoint.console.health.CheckResult;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The response to a health probe. */
record HealthReport(boolean up, List<CheckResult> checks) {
  /** Avoids Jackson's mapper, whose initialization can make a starting server's probe time out. */
  String toJson() {
    return "{\"status\":\"%s\",\"checks\":[%s]}"
        .formatted(
            up ? "UP" : "DOWN",
            checks.stream().map(HealthReport::toJson).collect(Collectors.joining(",")));
  }

  private static String toJson(CheckResult result) {
    return "{\"check\":\"%s\",\"ok\":%s,\"status\":\"%s\",\"detail\":\"%s\"}"
        .formatted(escape(result.check()), result.ok(), result.status(), escape(result.detail()));
  }

  /** A vendor's check may report a null message. */
  private static String escape(@Nullable String text) {
    return text == null ? "" : new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }
}
