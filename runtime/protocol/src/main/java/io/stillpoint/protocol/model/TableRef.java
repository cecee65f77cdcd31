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
 * @param account the ARN's account, or null if a name was sent; the dispatcher refuses any but the
 *     caller's, so the engine goes by the name alone
 */
public record TableRef(String requested, String name, @Nullable String account) {
  public TableRef {
    Objects.requireNonNull(requested, "requested");
    Objects.requireNonNull(name, "name");
  }

  /** Refers to a table by a name that no request has supplied. An ARN then finds no table. */
  public static TableRef named(String name) {
    return new TableRef(name, name, null);
  }

  /** Parses a request's table name or ARN. */
  public static TableRef of(String requested) {
    Matcher arn = TableNames.arn(requested);
    return arn == null ? named(requested) : new TableRef(requested, arn.group(3), arn.group(2));
  }

  /**
   * Returns the table in the ARN of a stream, backup, import or export, which has the form {@code
   * TABLE_ARN/KIND/ID}. Returns null if the text has another form.
   */
  public static @Nullable TableRef owning(String arn) {
    int end = arn.indexOf('/', arn.indexOf('/') + 1);
    return end > 0 && TableNames.isArn(arn.substring(0, end)) ? of(arn.substring(0, end)) : null;
  }

  /** Returns the reference to a table by its ARN in a region. */
  public static TableRef of(String region, TableDefinition table) {
    String arn = "arn:aws:dynamodb:" + region + ":" + table.account() + ":table/" + table.name();
    return new TableRef(arn, table.name(), table.account());
  }
}
