package io.stillpoint.protocol.model;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.validation.TableNames;
import java.util.Objects;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * A request's reference to a table, by name or by ARN.
 *
 * @param requested the name or ARN as sent; responses that are keyed by table echo it
 * @param name the table name
 * @param account the ARN's account, or null if a name was sent; a table in another account is
 *     reported as not found
 */
public record TableRef(String requested, String name, @Nullable String account) {
  public TableRef {
    Objects.requireNonNull(requested, "requested");
    Objects.requireNonNull(name, "name");
  }

  /** Parses a validated table name or ARN. */
  public static TableRef of(String requested) {
    Matcher arn = TableNames.arn(requested);
    return arn == null
        ? new TableRef(requested, requested, null)
        : new TableRef(requested, arn.group(3), arn.group(2));
  }

  /**
   * Returns the table in the ARN of a stream, backup, import or export, which has the form {@code
   * TABLE_ARN/KIND/ID}. Returns null if the text has another form.
   */
  public static @Nullable TableRef owning(String arn) {
    int end = arn.indexOf('/', arn.indexOf('/') + 1);
    return end > 0 && TableNames.isArn(arn.substring(0, end)) ? of(arn.substring(0, end)) : null;
  }

  /** Returns false if this is the ARN of a table in another account. */
  public boolean belongsTo(String owner) {
    return account == null || account.equals(owner);
  }

  /** Returns the reference to a table by its ARN in a region. */
  public static TableRef of(String region, TableDefinition table) {
    String arn = "arn:aws:dynamodb:" + region + ":" + table.account() + ":table/" + table.name();
    return new TableRef(arn, table.name(), table.account());
  }
}
