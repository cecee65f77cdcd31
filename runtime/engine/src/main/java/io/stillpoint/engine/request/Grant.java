package io.stillpoint.engine.request;

import io.stillpoint.protocol.validation.TableNames;
import java.util.List;
import java.util.Objects;

/**
 * The permissions of an access key.
 *
 * @param keyName identifies the key in error messages
 * @param tablePatterns table names in which {@code *} matches any characters; empty for all tables
 */
public record Grant(String keyName, Role role, List<String> tablePatterns) {
  public Grant {
    Objects.requireNonNull(keyName, "keyName");
    Objects.requireNonNull(role, "role");
    tablePatterns = List.copyOf(tablePatterns);
  }

  /** Returns whether the grant covers a table, and with it the table's streams and backups. */
  public boolean covers(String table) {
    return tablePatterns.isEmpty()
        || tablePatterns.stream().anyMatch(pattern -> TableNames.matches(pattern, table));
  }
}
