package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A validated TagResource or UntagResource request (Developer Guide, "Tagging restrictions in
 * DynamoDB").
 *
 * @param stream the stream of the table whose tags change, or null for those of the table
 * @param added the tags to add or replace, by key
 * @param removed the keys of the tags to remove
 */
public record TagChange(
    TableRef table,
    @Nullable StreamRef stream,
    Map<String, String> added,
    List<String> removed,
    Json.Obj body)
    implements TableChange {
  static final Shape TAGS = Shape.list(Shape.element("Tag", string("Key"), string("Value")));

  /** The limits per table or stream (Developer Guide, "Tagging restrictions in DynamoDB"). */
  private static final int MAX_TAGS = 50;

  private static final int MAX_BYTES = 10 * 1024;

  private static final String CHARACTER = "[\\p{L}\\p{Z}\\p{N}_.:/=+@-]";
  private static final Pattern KEY = Pattern.compile(CHARACTER + "{1,128}");
  private static final Pattern VALUE = Pattern.compile(CHARACTER + "{0,256}");

  private static final Shape.Struct TAG_SHAPE =
      Shape.struct(
          "TagResourceInput", string("ResourceArn"), member("Tags", TAGS, Constraint.present()));
  private static final Shape.Struct UNTAG_SHAPE =
      Shape.struct(
          "UntagResourceInput",
          string("ResourceArn"),
          member("TagKeys", Shape.list(Shape.Scalar.STRING), Constraint.present()));

  /** Decodes a TagResource body, or throws a {@code ServiceException} with DynamoDB's error. */
  public static TagChange fromTagResource(Json.Obj request) {
    Input input = Input.validate(request, TAG_SHAPE);
    TableRef table = TableParameters.resource(input);
    Map<String, String> tags = tags(input);
    if (tags.isEmpty()) {
      throw Input.invalid("Atleast one Tag needs to be provided as Input.");
    }
    return new TagChange(table, TableParameters.stream(input), tags, List.of(), request);
  }

  /** Decodes an UntagResource body, or throws a {@code ServiceException} with DynamoDB's error. */
  public static TagChange fromUntagResource(Json.Obj request) {
    Input input = Input.validate(request, UNTAG_SHAPE);
    TableRef table = TableParameters.resource(input);
    List<String> keys = input.requiredTextList("TagKeys");
    if (keys.isEmpty()) {
      throw Input.invalid("Atleast one Tag Key needs to be provided as Input.");
    }
    keys.forEach(TagChange::checkKey);
    return new TagChange(
        table, TableParameters.stream(input), Map.of(), List.copyOf(keys), request);
  }

  @Override
  public String operation() {
    return added.isEmpty() ? "UntagResource" : "TagResource";
  }

  /** Decodes the Tags member, or returns an empty map if it is absent. */
  static Map<String, String> tags(Input input) {
    Map<String, String> tags = new HashMap<>();
    for (Input tag : input.structList("Tags")) {
      String key = tag.text("Key");
      String value = tag.text("Value");
      checkKey(key);
      if (value == null || !VALUE.matcher(value).matches()) {
        throw Input.invalid("The Tag Value provided is invalid, Value: " + value);
      }
      if (tags.put(key, value) != null) {
        throw Input.invalid("Duplicate Tag Keys provided as input: Duplicate Tag Key found " + key);
      }
    }
    checkLimits(tags);
    return Collections.unmodifiableMap(tags);
  }

  /** Checks the tags of a request, or all that a table or stream would have afterward. */
  public static void checkLimits(Map<String, String> tags) {
    if (tags.size() > MAX_TAGS) {
      throw Input.invalid("Number of Tags exceed the current limit for the provided ResourceArn");
    }
    int bytes =
        tags.entrySet().stream()
            .mapToInt(tag -> Strings.utf8Length(tag.getKey() + tag.getValue()))
            .sum();
    if (bytes > MAX_BYTES) {
      throw Input.invalid(
          "Tag set size " + bytes + " bytes is above max size limit of " + MAX_BYTES + " bytes");
    }
  }

  private static void checkKey(@Nullable String key) {
    if (key == null || !KEY.matcher(key).matches()) {
      throw Input.invalid("The Tag Key provided is invalid, Key: " + key);
    }
    if (key.startsWith("aws:")) {
      throw Input.invalid("Tag Key cannot be prefixed with aws:, Key: " + key);
    }
  }
}
