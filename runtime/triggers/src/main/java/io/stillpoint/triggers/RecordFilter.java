package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.event.ruler.Machine;

/**
 * Tests whether a record matches any of a trigger's patterns (Lambda Developer Guide, "Control
 * which events Lambda sends to your function"). Only this class loads Event Ruler. Thread-safe.
 */
final class RecordFilter implements Predicate<Bytes> {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFilter.class);

  /** The default way of matching takes quadratic time on the long lists that items can have. */
  private final Machine machine = Machine.builder().withStructuredMatching(true).build();

  private RecordFilter(List<String> patterns) {
    for (String pattern : patterns) {
      try {
        machine.addRule(pattern, pattern);
      } catch (IOException | RuntimeException e) {
        throw new IllegalArgumentException(
            String.valueOf(e.getMessage()).lines().findFirst().orElse(""), e);
      }
    }
  }

  /**
   * Compiles patterns. Without any, every record matches.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  static Predicate<Bytes> of(List<String> patterns) {
    return patterns.isEmpty() ? record -> true : new RecordFilter(patterns);
  }

  @Override
  public boolean test(Bytes record) {
    try {
      return !machine.rulesForJSONEvent(record.utf8()).isEmpty();
    } catch (Exception e) {
      // The message could quote the item.
      LOG.warn(
          "A trigger delivers a record that its filters cannot read: {}",
          e.getClass().getSimpleName());
      return true;
    }
  }
}
