package io.stillpoint.protocol.json;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed members of a JSON object that DynamoDB defines, such as a response or the manifest of
 * an export. Malformed input causes an {@code IllegalArgumentException}.
 */
public record JsonFields(Json.Obj object) {
  /** The message for a syntax error, as opposed to an exceeded limit. */
  public static final String MALFORMED = "not a valid JSON object";

  /** Above the 42 MB that the values of a legal item can be charged. */
  private static final long MAX_ITEM_TREE_BYTES = 48L << 20;

  private static final String MORE_THAN_AN_ITEM = "more values than an item can have";

  /**
   * Parses a document whose size the caller has limited. A tree can take 35 times as much as its
   * text, so this rejects one that would take over a quarter of the heap, and more than an item.
   */
  public static JsonFields parse(Bytes json) {
    long maxTreeBytes = Math.max(MAX_ITEM_TREE_BYTES, Runtime.getRuntime().maxMemory() / 4);
    return parse(json, maxTreeBytes, "more values than fit into this server's heap", null);
  }

  /** Parses a document from outside, and rejects it if it has more values than one item can. */
  public static JsonFields parseItem(Bytes json) {
    return parse(json, MAX_ITEM_TREE_BYTES, MORE_THAN_AN_ITEM, null);
  }

  /**
   * Like {@link #parseItem}, but for a document with any number of items, of which only one is a
   * tree at a time. The result has an empty object in the place of each item.
   *
   * @param pointers matches the JSON Pointers (RFC 6901) of the items
   * @param onItem receives each item, and must not keep it. The document can still prove malformed
   */
  public static JsonFields parseItems(Bytes json, Pattern pointers, Consumer<Json.Obj> onItem) {
    return parse(
        json, MAX_ITEM_TREE_BYTES, MORE_THAN_AN_ITEM, new JsonReader.Parts(pointers, onItem));
  }

  private static JsonFields parse(
      Bytes json, long maxTreeBytes, String tooLarge, JsonReader.@Nullable Parts parts) {
    long maxBytes = JsonReader.textBytes(json) + maxTreeBytes;
    try (MemoryBudget.Reservation memory = MemoryBudget.forRequests(maxBytes).newReservation()) {
      return new JsonFields(JsonReader.parseDocument(json, memory, parts));
    } catch (MemoryBudget.TooLargeException e) {
      throw new IllegalArgumentException(tooLarge, e);
    } catch (ServiceException e) {
      throw new IllegalArgumentException(
          Throwables.message(e).isEmpty() ? MALFORMED : e.getMessage(), e);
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
