package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A validated ImportTable request. The prefix and token are null if absent. */
public record ImportTable(
    CreateTable table,
    String bucket,
    @Nullable String prefix,
    ImportFormat format,
    @Nullable String token) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ImportTableInput",
          BackupShapes.TOKEN,
          member(
              "S3BucketSource",
              Shape.struct(
                  "S3BucketSource",
                  BackupShapes.BUCKET,
                  BackupShapes.BUCKET_OWNER,
                  BackupShapes.text("S3KeyPrefix")),
              present()),
          member("TableCreationParameters", Shape.struct("TableCreationParameters"), present()));
  private static final Pattern COLUMN =
      Pattern.compile("[\\x20-\\x21\\x23-\\x2B\\x2D-\\x7E]{1,65536}");
  private static final Shape.Struct LINE = Shape.struct("ImportedItem", Shapes.ITEM);

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static ImportTable from(Json.Obj request) {
    TypeCheck.check(request, ImportFormat.SHAPE);
    CreateTable table =
        request.get("TableCreationParameters") instanceof Json.Obj parameters
            ? CreateTable.from(parameters)
            : null;
    Input input = Input.validate(request, SHAPE);
    Parameters.rejectIfPresent(input.requiredStruct("TableCreationParameters"), "ResourcePolicy");
    Input source = input.requiredStruct("S3BucketSource");
    ImportFormat format = ImportFormat.from(request);
    if (format.type() != FileFormat.CSV && input.has("InputFormatOptions")) {
      throw Input.invalid(
          "Invalid Request: Unsupported InputFormatOptions for the given input format: "
              + format.type()
              + ".");
    }
    IndexParameters.rejectWarmThroughput(
        input.requiredStruct("TableCreationParameters").structList("GlobalSecondaryIndexes"),
        "ImportTable");
    Parameters.checkNames("HeaderList", format.header(), COLUMN);
    return new ImportTable(
        requireNonNull(table),
        source.requiredText("S3Bucket"),
        source.text("S3KeyPrefix"),
        format,
        input.text("ClientToken"));
  }

  /** Decodes one {@code {"Item":...}} object of an imported file, or throws PutItem's error. */
  public static Map<String, AttributeValue> item(Json.Obj line) {
    Map<String, AttributeValue> item;
    try {
      item = Input.validate(line, LINE).requiredAttributes("Item");
    } catch (ServiceException e) {
      if (line.get("Item") instanceof Json.Obj attributes) {
        attributes.members().forEach(ImportTable::checkAttribute);
      }
      throw e;
    }
    Parameters.checkSize(item);
    if (line.get("Item") instanceof Json.Obj attributes) {
      attributes.members().forEach(ImportTable::requireOnlyType);
    }
    return item;
  }

  /** PutItem ignores unknown members, but in a file they are data behind a misplaced brace. */
  private static void requireOnlyType(String attribute, Json value) {
    if (!(value instanceof Json.Obj typed)) {
      return;
    }
    if (typed.members().size() > 1
        && typed.members().values().stream().filter(each -> !(each instanceof Json.Null)).count()
            > 1) {
      throw ServiceException.validation(
          "Attribute '" + attribute + "': A value has a member that is not a type");
    } else if (typed.get("M") instanceof Json.Obj map) {
      map.members().values().forEach(member -> requireOnlyType(attribute, member));
    } else if (typed.get("L") instanceof Json.Arr list) {
      list.elements().forEach(element -> requireOnlyType(attribute, element));
    }
  }

  /** Throws an error that names the attribute, which those of PutItem do not. */
  private static void checkAttribute(String name, Json value) {
    try {
      Input.validate(new Json.Obj(Map.of("Item", new Json.Obj(Map.of(name, value)))), LINE)
          .requiredAttributes("Item");
    } catch (ServiceException e) {
      String hint =
          e.type() == ErrorType.SERIALIZATION
              ? ". DynamoDB JSON has a type and text, as in {\"N\": \"42\"}"
              : "";
      throw new ServiceException(e.type(), "Attribute '" + name + "': " + e.getMessage() + hint);
    }
  }
}
