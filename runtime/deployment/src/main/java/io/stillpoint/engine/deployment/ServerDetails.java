package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.DOUBLE;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Finding;
import io.stillpoint.engine.admin.Usage.Traffic;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.format.table.DataFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a server's report that {@code server:list} shows.
 *
 * @param address the URL on which the endpoint listens; empty if it does not
 * @param dataFormat the number of the latest {@link DataFormat} that it can read
 * @param enforcesPolicies whether it knows resource policies; 0.2.0 does not
 * @param bundles the version of each bundle, by symbolic name
 * @param health the name of the server's overall health status
 * @param masterKeys the fingerprints of the master keys that it can read
 */
public record ServerDetails(
    String host,
    String address,
    String version,
    int dataFormat,
    boolean enforcesPolicies,
    Map<String, String> bundles,
    String health,
    List<String> masterKeys,
    Servers.Activity activity) {

  private static final Layout<Traffic> TRAFFIC =
      fields ->
          new Traffic(
              fields.required("account", TEXT, Traffic::account),
              fields.required("name", TEXT, Traffic::name),
              fields.required("requests", DOUBLE, Traffic::requestsPerSecond),
              fields.required("readUnits", DOUBLE, Traffic::readUnitsPerSecond),
              fields.required("writeUnits", DOUBLE, Traffic::writeUnitsPerSecond),
              fields.required("throttles", DOUBLE, Traffic::throttlesPerSecond),
              fields.required("busy", DOUBLE, Traffic::busySeconds));

  private static final Layout<Finding> FINDING =
      fields ->
          new Finding(
              fields.required("check", TEXT, Finding::check),
              fields.required("failed", BOOLEAN, Finding::failed),
              fields.required("detail", TEXT, Finding::detail));

  private static final Layout<Servers.Activity> ACTIVITY =
      fields ->
          new Servers.Activity(
              fields.required("findings", listOf(objectOf(FINDING)), Servers.Activity::findings),
              fields.required("settings", mapOf(TEXT), Servers.Activity::settings),
              fields.required("requests", DOUBLE, Servers.Activity::requestsPerSecond),
              fields.required("tables", listOf(objectOf(TRAFFIC)), Servers.Activity::tables),
              fields.required(
                  "accessKeys", listOf(objectOf(TRAFFIC)), Servers.Activity::accessKeys));

  static final Layout<ServerDetails> LAYOUT =
      fields ->
          new ServerDetails(
              fields.required("host", TEXT, ServerDetails::host),
              fields.required("address", TEXT, ServerDetails::address),
              fields.required("version", TEXT, ServerDetails::version),
              Objects.requireNonNullElse(
                  fields.optional("dataFormat", INT, ServerDetails::laterFormat),
                  DataFormat.ORIGINAL.number()),
              Objects.requireNonNullElse(
                  fields.optional(
                      "enforcesPolicies",
                      BOOLEAN,
                      server -> server.enforcesPolicies() ? true : null),
                  false),
              fields.required("bundles", mapOf(TEXT), ServerDetails::bundles),
              fields.required("health", TEXT, ServerDetails::health),
              fields.required("masterKeys", listOf(TEXT), ServerDetails::masterKeys),
              fields.required("activity", objectOf(ACTIVITY), ServerDetails::activity));

  private @Nullable Integer laterFormat() {
    return dataFormat == DataFormat.ORIGINAL.number() ? null : dataFormat;
  }
}
