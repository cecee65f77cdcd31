package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.matching;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The format of the files of an import.
 *
 * @param compression null to infer it from each file's name
 * @param header the CSV columns; empty if the first line of each file names them
 */
public record ImportFormat(
    FileFormat type, @Nullable Compression compression, char delimiter, List<String> header) {
  /** The format of exports and backups. */
  public static final ImportFormat EXPORT =
      new ImportFormat(FileFormat.DYNAMODB_JSON, Compression.GZIP, ',', List.of());

  /** The InputCompressionType values of the DynamoDB API. */
  public enum Compression {
    NONE,
    GZIP,
    ZSTD
  }

  static final Shape.Struct SHAPE =
      Shape.struct(
          "ImportTableInput",
          string("InputFormat", present(), oneOf("DYNAMODB_JSON", "ION", "CSV")),
          string("InputCompressionType", oneOf("GZIP", "ZSTD", "NONE")),
          member(
              "InputFormatOptions",
              Shape.struct(
                  "InputFormatOptions",
                  member(
                      "Csv",
                      Shape.struct(
                          "CsvOptions",
                          string("Delimiter", matching("[,;:|\\t ]")),
                          member(
                              "HeaderList",
                              Shape.list(Shape.Scalar.STRING),
                              minLength(1),
                              maxLength(255)))))));

  static ImportFormat from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);

    Optional<Input> csv =
        Optional.ofNullable(input.struct("InputFormatOptions"))
            .map(options -> options.struct("Csv"));
    return new ImportFormat(
        input.requiredEnumValue("InputFormat", FileFormat.class),
        input.enumValue("InputCompressionType", Compression.class),
        csv.map(options -> options.text("Delimiter")).orElse(",").charAt(0),
        csv.map(options -> options.textList("HeaderList")).orElse(List.of()));
  }

  public Compression compressionOf(String file) {
    if (compression != null) {
      return compression;
    }
    if (file.endsWith(".gz")) {
      return Compression.GZIP;
    }
    return file.endsWith(".zst") ? Compression.ZSTD : Compression.NONE;
  }

  /** Writes the API's members into an open JSON object. */
  public JsonWriter write(JsonWriter out) {
    out.member("InputFormat", type.name())
        .member("InputCompressionType", compression == null ? null : compression.name());
    if (type == FileFormat.CSV) {
      out.name("InputFormatOptions")
          .object()
          .name("Csv")
          .object()
          .member("Delimiter", String.valueOf(delimiter));
      if (!header.isEmpty()) {
        out.name("HeaderList").array();
        header.forEach(out::value);
        out.endArray();
      }
      out.endObject().endObject();
    }
    return out;
  }

  public String encode() {
    return write(new JsonWriter().object()).endObject().toBytes().utf8();
  }

  public static ImportFormat decode(String encoded) {
    return from(JsonFields.parse(Bytes.utf8(encoded)).object());
  }
}
