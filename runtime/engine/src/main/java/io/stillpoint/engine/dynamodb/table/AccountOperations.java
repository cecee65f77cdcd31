package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.protocol.json.JsonWriter;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements DescribeLimits and DescribeEndpoints. Thread-safe. */
@Component(service = AccountOperations.class)
public final class AccountOperations {
  private static final int ACCOUNT_UNITS = 80_000;
  private static final int TABLE_UNITS = 40_000;
  private static final int CACHE_MINUTES = 1440;

  private final SettingsSource settings;

  @Activate
  public AccountOperations(@Reference SettingsSource settings) {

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
}
