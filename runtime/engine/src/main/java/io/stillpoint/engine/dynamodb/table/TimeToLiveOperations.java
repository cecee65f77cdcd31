package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Optional;

/**
 * Implements UpdateTimeToLive and DescribeTimeToLive, with the conventions of {@link
 * TableOperations}.
 */
public record TimeToLiveOperations(TableOperations tables) {
  private static final Duration BACKFILL_WAIT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Reports ENABLING until the backfill is complete. Disabling takes effect at once. */
  public Bytes describe(TableRequest request, CallContext context) {
    Optional<TimeToLive> ttl = find(request.table(), context);
    JsonWriter out = new JsonWriter().object().name("TimeToLiveDescription").object();
    out.member("AttributeName", ttl.map(TimeToLive::attribute).orElse(null));
    out.member(
        "TimeToLiveStatus",
        ttl.map(setting -> setting.backfilling() ? "ENABLING" : "ENABLED").orElse("DISABLED"));
    return out.endObject().endObject().toBytes();
  }

  /** Enables or disables TTL. After disabling, no further item expires. */
  public Bytes update(UpdateTimeToLive request, CallContext context) {
    TableInfo updated = tables.awaitIfInstant(tables.alter(request, context));
    if (request.enabled() && !updated.isPending()) {
      awaitBackfill(request.table(), context);
    }
    JsonWriter out = new JsonWriter().object().name("TimeToLiveSpecification").object();
    out.member("AttributeName", request.attributeName()).member("Enabled", request.enabled());
    return out.endObject().endObject().toBytes();
  }

  static TableDefinition apply(TableInfo table, UpdateTimeToLive request) {
    if (table.status() == TableStatus.CREATING || table.status() == TableStatus.DELETING) {
      throw TableErrors.inUse(
          table.name(), table.status() == TableStatus.CREATING ? "created" : "deleted");
    }
    TableDefinition definition = table.definition();
    Optional<TimeToLive> current = definition.setting(TimeToLive.SETTING);
    if (current.isPresent() && !current.get().attribute().equals(request.attributeName())) {
      throw ServiceException.validation(
          "TimeToLive is active on a different AttributeName: current AttributeName is "
              + current.get().attribute());
    }
    if (current.isPresent() == request.enabled()) {
      throw ServiceException.validation(
          "TimeToLive is already " + (request.enabled() ? "enabled" : "disabled"));
    }
    if (!request.enabled()) {
      return definition.with(TimeToLive.SETTING, null);
    }
    int space = definition.nextSpace();
    return definition
        .withIndexes(definition.indexes(), space + 1)
        .with(RestoreSummary.PAUSED_TTL, null)
        .with(TimeToLive.SETTING, new TimeToLive(request.attributeName(), space, true));
  }

  /** Waits briefly, because applications expect a new table to report ENABLED straight away. */
  private void awaitBackfill(TableRef ref, CallContext context) {
    try {
      Wait.until(
          Deadline.after(BACKFILL_WAIT),
          POLL_INTERVAL,
          () -> find(ref, context).filter(TimeToLive::backfilling).isEmpty());
    } catch (StorageException | ServiceException e) {
      // The setting is already stored, so the request must succeed.
    }
  }

  private Optional<TimeToLive> find(TableRef ref, CallContext context) {
    return tables.find(ref, context).definition().setting(TimeToLive.SETTING);
  }
}
