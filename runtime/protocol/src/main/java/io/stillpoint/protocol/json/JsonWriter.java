package io.stillpoint.protocol.json;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.BytesBuilder;
import io.stillpoint.format.item.CanonicalJson;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a JSON response. Stored items can be appended as raw bytes, without being parsed.
 *
 * <p>The writer inserts commas. The caller must alternate names with values and balance brackets.
 * Not thread-safe.
 */
public final class JsonWriter {
  private final BytesBuilder out;
  private boolean needsComma;

  public JsonWriter() {
    this(256);
  }

  /** Creates a writer whose buffer has the given initial capacity in bytes. */
  public JsonWriter(int capacity) {
    out = new BytesBuilder(capacity);
  }

  public JsonWriter object() {
    return open('{');
  }

  public JsonWriter endObject() {
    return close('}');
  }

  public JsonWriter array() {
    return open('[');
  }

  public JsonWriter endArray() {
    return close(']');
  }

  /** Writes a member name. The caller writes its value next. */
  public JsonWriter name(String name) {
    separate();
    CanonicalJson.appendString(out, name);
    out.append(':');
    needsComma = false;
    return this;
  }

  public JsonWriter value(String text) {
    separate();
    CanonicalJson.appendString(out, text);
    return this;
  }

  public JsonWriter value(long number) {
    separate();
    out.appendAscii(Long.toString(number));
    return this;
  }

  /** Writes a number without an exponent. */
  public JsonWriter value(BigDecimal number) {
    separate();
    out.appendAscii(number.toPlainString());
    return this;
  }

  public JsonWriter value(boolean flag) {
    separate();
    out.appendAscii(flag ? "true" : "false");
    return this;
  }

  /** Writes an attribute value as canonical DynamoDB JSON. */
  public JsonWriter value(AttributeValue value) {
    separate();
    CanonicalJson.append(out, value);
    return this;
  }

  /** Writes an attribute map as canonical DynamoDB JSON. */
  public JsonWriter value(Map<String, AttributeValue> attributes) {
    separate();
    CanonicalJson.append(out, attributes);
    return this;
  }

  /** Copies a value that is already encoded as JSON, without validating it. */
  public JsonWriter raw(Bytes json) {
    separate();
    out.append(json);
    return this;
  }

  /** Writes a string member, or nothing if {@code text} is null. */
  public JsonWriter member(String name, @Nullable String text) {
    return text == null ? this : name(name).value(text);
  }

  public JsonWriter member(String name, long number) {
    return name(name).value(number);
  }

  public JsonWriter member(String name, boolean flag) {
    return name(name).value(flag);
  }

  /** Writes a member in epoch seconds, or nothing if the time is null. */
  public JsonWriter time(String name, @Nullable Instant time) {
    return time == null ? this : name(name).value(BigDecimal.valueOf(time.toEpochMilli(), 3));
  }

  /** Writes parsed members into the open object. */
  public JsonWriter members(Map<String, Json> members) {
    members.forEach((name, value) -> name(name).tree(value));
    return this;
  }

  private void tree(Json json) {
    switch (json) {
      case Json.Obj object -> object().members(object.members()).endObject();
      case Json.Arr list -> {
        array();
        list.elements().forEach(this::tree);
        endArray();
      }
      case Json.Str text -> value(text.value());
      case Json.Bool _ -> value(json == Json.Bool.TRUE);
      case Json.Num number -> raw(Bytes.utf8(number.text()));
      case Json.Null _ -> raw(Bytes.utf8("null"));
    }
  }

  /** Returns the number of bytes written so far. */
  public int length() {
    return out.length();
  }

  /** Returns the UTF-8 JSON written so far. */
  public Bytes toBytes() {
    return out.toBytes();
  }

  private void separate() {
    if (needsComma) {
      out.append(',');
    }
    needsComma = true;
  }

  private JsonWriter open(char bracket) {
    separate();
    out.append(bracket);
    needsComma = false;
    return this;
  }

  private JsonWriter close(char bracket) {
    out.append(bracket);
    needsComma = true;
    return this;
  }
}
