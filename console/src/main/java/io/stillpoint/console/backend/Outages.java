package io.stillpoint.console.backend;

import io.stillpoint.engine.admin.BackendSummary;
import java.util.List;

/**
 * Keeps a report from repeating why an instance does not serve. The engine fails every call to such
 * an instance with exactly its {@link BackendSummary#reason}. That sentence is looked for in the
 * finished text, because many features keep only the message of their last failure, such as an
 * archive's problem. A new feature therefore needs to do nothing.
 */
public final class Outages {
  private Outages() {}

  /**
   * Returns a text in which each quoted reason is replaced by the name of its instance.
   *
   * @param place where the report gives the reasons, such as {@code the check 'instances'}
   */
  public static String abbreviate(String text, List<BackendSummary> instances, String place) {
    String shorter = text;
    for (BackendSummary each : instances) {
      if (each.status() != BackendSummary.Status.SERVING && each.reason().isPresent()) {
        String reference =
            "The instance '%s' is unavailable; see %s.".formatted(each.instance(), place);
        shorter = shorter.replace(each.reason().get(), reference);
      }
    }
    return shorter;
  }
}
