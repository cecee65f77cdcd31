package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.model.DescribeContinuousBackups;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.settings.SettingsSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements the informational operations that tools call routinely: limits, endpoints, and the
 * status of unsupported features ( backups). Follows the conventions of {@link TableOperations}.
 */
@Component(service = AccountOperations.class)
public final class AccountOperations {
  private static final int ACCOUNT_UNITS = 80_000;
  private static final int TABLE_UNITS = 40_000;
  private static final int CACHE_MINUTES = 1440;

  private final TableOperations tables;
  private final SettingsSource settings;

  @Activate
  public AccountOperations(@Reference TableOperations tables, @Reference SettingsSource settings) {
    this.tables = tables;
    this.settings = settings;
  }

  /** Returns DynamoDB's default quotas. Stillpoint does not enforce them. */
  public Bytes describeLimits() {
    return new JsonWriter()
        .object()
        .member("AccountMaxReadCapacityUnits", ACCOUNT_UNITS)
        .member("AccountMaxWriteCapacityUnits", ACCOUNT_UNITS)
        .member("TableMaxReadCapacityUnits", TABLE_UNITS)
        .member("TableMaxWriteCapacityUnits", TABLE_UNITS)
        .endObject()
        .toBytes();
  }

  /**
   * Returns this server's address: the configured endpoint, or else the host that the client used.
   */
  public Bytes describeEndpoints(String host) {
    String configured = settings.current().endpoint();
    JsonWriter out = new JsonWriter().object().name("Endpoints").array().object();
    out.member("Address", configured.isEmpty() ? host : configured);
    out.member("CachePeriodInMinutes", CACHE_MINUTES);
    return out.endObject().endArray().endObject().toBytes();
  }

  /** Reports that continuous backups are disabled. */
  public Bytes describeContinuousBackups(
      String account, DescribeContinuousBackups request, Deadline deadline) {
    TableRef ref = request.table();
    requireTable(
        account, ref, deadline, ErrorType.TABLE_NOT_FOUND, "Table not found: " + ref.name());
    JsonWriter out = new JsonWriter().object().name("ContinuousBackupsDescription").object();
    out.member("ContinuousBackupsStatus", "DISABLED");
    out.name("PointInTimeRecoveryDescription").object();
    out.member("PointInTimeRecoveryStatus", "DISABLED").endObject();
    return out.endObject().endObject().toBytes();
  }

  /** Throws the given operation-specific error if the table does not exist. */
  private void requireTable(
      String account, TableRef ref, Deadline deadline, ErrorType type, String message) {
    try {
      tables.find(account, ref, deadline);
    } catch (ServiceException e) {
      throw e.type() == ErrorType.RESOURCE_NOT_FOUND ? new ServiceException(type, message) : e;
    }
  }
}
