package io.stillpoint.engine.codec;

import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;

/**
 * Wraps a record with a format number and a checksum.
 *
 * @param sha256 the hash of the content's UTF-8 bytes, in hexadecimal
 * @param content the record as JSON text, which keeps the exact bytes that were hashed
 */
record Envelope(String sha256, String content) {
  static Layout<Envelope> layout(int format) {
    return fields -> {
      fields.format("format", format);
      return new Envelope(
          fields.required("sha256", TEXT, Envelope::sha256),
          fields.required("content", TEXT, Envelope::content));
    };
  }

  static <T> Envelope wrap(Layout<T> layout, T record) {
    Bytes content = PlainJson.encode(FieldWriter.write(layout, record));
    return new Envelope(content.sha256().hex(), content.utf8());
  }

  <T> T unwrap(Layout<T> layout) {
    Bytes json = Bytes.utf8(content);
    if (!json.sha256().hex().equals(sha256)) {
      throw new IllegalArgumentException("its checksum does not match");
    }
    return FieldReader.read(layout, PlainJson.decode(json)::get);
  }
}
