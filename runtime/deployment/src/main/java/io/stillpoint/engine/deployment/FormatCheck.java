package io.stillpoint.engine.deployment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the database of an earlier build by its table documents. A backend cannot do that
 * itself, because it does not parse them. The check only reads.
 */
final class FormatCheck {
  private FormatCheck() {}

  /** Returns why a database must not be used, or empty. Blocks, and fails as the backend does. */
  static Optional<String> refusal(String instance, StorageEngine storage, Deadline deadline) {
    // The table of stamps is the first that a server creates, which spares listing all others.
    List<StoredTable> tables =
        storage
            .describe(SystemTables.STAMPS.id(), deadline)
            .map(List::of)
            .orElseGet(() -> storage.tables(deadline));
    return tables.stream()
        .flatMap(table -> earlierFormat(table).stream())
        .findFirst()
        .map(format -> format.messageAbout("The database of the instance '" + instance + "'"));
  }

  /** A newer or damaged document fails only the requests for its own table. */
  private static Optional<UnsupportedFormatException> earlierFormat(StoredTable table) {
    try {
      TableDocument.decode(table.document());
      return Optional.empty();
    } catch (UnsupportedFormatException e) {
      return Optional.of(e).filter(UnsupportedFormatException::isEarlier);
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }
}
