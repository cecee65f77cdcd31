package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.Locale;

/** The ARN of a backup, import or export: {@code TABLE_ARN/KIND/ID}. */
public record ResourceArn(String text, TableRef table, String id) {
  /**
   * Validates and decodes the member {@code KINDArn} of a request.
   *
   * @param kind Backup, Import or Export
   */
  public static ResourceArn from(Json.Obj request, String kind) {
    String member = kind + "Arn";
    String text =
        Input.validate(request, Shape.struct("Describe" + kind + "Input", BackupShapes.arn(member)))
            .requiredText(member);
    TableRef table = TableRef.owning(text);
    String id = text.substring(text.lastIndexOf('/') + 1);
    if (table == null
        || !text.equals(table.requested() + "/" + kind.toLowerCase(Locale.ROOT) + "/" + id)) {
      throw Input.invalid("Invalid " + kind + " ARN: " + text);
    }
    return new ResourceArn(text, table, id);
  }
}
