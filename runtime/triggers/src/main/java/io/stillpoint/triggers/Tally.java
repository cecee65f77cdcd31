package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.Layout;
import io.stillpoint.triggers.admin.Triggers.LastError;
import org.jspecify.annotations.Nullable;

/** What has become of a shard's records. Delivery does not depend on it. */
record Tally(long delivered, long filtered, long deadLetters, @Nullable LastError lastError) {
  static final Tally NONE = new Tally(0, 0, 0, null);

  private static final Layout<LastError> ERROR =
      fields ->
          new LastError(
              fields.required("time", ISO_TIME, LastError::time),
              fields.required("text", TEXT, LastError::text));

  static final Layout<Tally> LAYOUT =
      fields ->
          new Tally(
              fields.required("delivered", LONG, Tally::delivered),
              fields.required("filtered", LONG, Tally::filtered),
              fields.required("deadLetters", LONG, Tally::deadLetters),
              fields.optional("lastError", objectOf(ERROR), Tally::lastError));

  Tally plusDelivered(long records) {
    return new Tally(delivered + records, filtered, deadLetters, lastError);
  }

  Tally plusFiltered(long records) {
    return new Tally(delivered, filtered + records, deadLetters, lastError);
  }

  Tally plusDeadLetter() {
    return new Tally(delivered, filtered, deadLetters + 1, lastError);
  }

  Tally with(LastError error) {
    return new Tally(delivered, filtered, deadLetters, error);
  }
}
