package io.stillpoint.backup.files;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;

/** Wraps a JSON document in an object with its format number and checksum. */
public final class ChecksummedJson {
  private ChecksummedJson() {}

  public static JsonWriter write(JsonWriter out, int format, Bytes content) {
    return out.object()
        .member("format", format)
        .member("sha256", content.sha256().hex())
        .member("content", content.utf8())
        .endObject();
  }

  /**
   * Returns the wrapped document.
   *
   * @throws IllegalArgumentException if it is damaged or has another format
   */
  public static JsonFields read(JsonFields envelope, int format) {
    if (envelope.number("format") != format) {
      throw new IllegalArgumentException("this version reads only format " + format);
    }
    Bytes content = Bytes.utf8(envelope.text("content"));
    if (!content.sha256().hex().equals(envelope.text("sha256"))) {
      throw new IllegalArgumentException("its checksum does not match");
    }
    return JsonFields.parse(content);
  }
}
