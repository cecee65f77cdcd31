package io.stillpoint.tck.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result that a client observed, which determines whether the operation took effect. Immutable.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Outcome.Ok.class, name = "ok"),
  @JsonSubTypes.Type(value = Outcome.ConditionFailed.class, name = "refused"),
  @JsonSubTypes.Type(value = Outcome.NotApplied.class, name = "not-applied"),
  @JsonSubTypes.Type(value = Outcome.Unknown.class, name = "unknown")
})
public sealed interface Outcome {

  /**
   * The server acknowledged the operation.
   *
   * @param images for a read, one image per key, with null for an unprocessed key; for a write, the
   *     old or new item if one was requested, otherwise empty
   */
  record Ok(List<Image> images) implements Outcome {
    public Ok {
      images = Collections.unmodifiableList(new ArrayList<>(images));
    }
  }

  /**
   * A condition failed, so nothing was written.
   *
   * @param parts one result per write in the operation
   */
  record ConditionFailed(List<Part> parts) implements Outcome {
    public ConditionFailed {
      parts = List.copyOf(parts);
    }

    /** Creates the outcome of a single write; {@code seen} is null if the item was not reported. */
    public static ConditionFailed withItem(Image seen) {
      return new ConditionFailed(List.of(new Part(true, seen)));
    }
  }

  /**
   * The condition result of one write.
   *
   * @param failed whether this write's condition failed
   * @param seen the item that failed the condition, or null if the server did not report it
   */
  record Part(boolean failed, @Nullable Image seen) {}

  /** The operation certainly had no effect, for example after HTTP 503 or throttling. */
  record NotApplied(String why) implements Outcome {}

  /**
   * The operation may take effect at any time after its invocation, or never. This follows HTTP
   * 500, a lost connection or a client timeout.
   */
  record Unknown(String why) implements Outcome {}

  /** An acknowledged write without return values. */
  Outcome DONE = new Ok(List.of());

  static Outcome ok(Image... images) {
    return new Ok(Arrays.asList(images));
  }
}
