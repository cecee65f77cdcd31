package io.stillpoint.protocol.json;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed members of a stored JSON object. Malformed input causes an {@code
 * IllegalArgumentException}.
 */
public record JsonFields(Json.Obj object) {
  /** Parses a document whose size the caller has limited. */
  public static JsonFields parse(Bytes json) {
    try (MemoryBudget.Reservation unlimited =
        MemoryBudget.forRequests(Long.MAX_VALUE).newReservation()) {
      return new JsonFields(JsonReader.parse(json, unlimited));
    } catch (ServiceException e) {
      throw new IllegalArgumentException(
          Throwables.message(e).isEmpty() ? "not a valid JSON object" : e.getMessage(), e);
    }
  }

  public String text(String name) {
    return cast(name, object.get(name), Json.Str.class).value();
  }

  public long number(String name) {
    return Long.parseLong(cast(name, object.get(name), Json.Num.class).text());
  }

  public boolean flag(String name) {
    return cast(name, object.get(name), Json.Bool.class) == Json.Bool.TRUE;
  }

  /** Reads a time in ISO 8601 format. */
  public Instant time(String name) {
    try {
      return Instant.parse(text(name));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("'" + name + "' is not a time", e);
    }
  }

  public JsonFields child(String name) {
    return new JsonFields(cast(name, object.get(name), Json.Obj.class));
  }

  public List<JsonFields> children(String name) {
    return cast(name, object.get(name), Json.Arr.class).elements().stream()
        .map(element -> new JsonFields(cast(name, element, Json.Obj.class)))
        .toList();
  }

  private static <T> T cast(String name, @Nullable Json value, Class<T> type) {
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException("'" + name + "' is missing or has the wrong type");
    }
    return type.cast(value);
  }
}
