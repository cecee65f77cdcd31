package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.LINES;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Finding;
import io.stillpoint.engine.admin.Usage.Traffic;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a server's report that {@code server:list} shows.
 *
 * @param address the URL on which the endpoint listens; empty if it does not
 * @param bundles the version of each bundle, by symbolic name
 * @param health the name of the server's overall health status
 * @param findings the health checks that are not OK
 * @param masterKeys the fingerprints of the master keys that it can read
 * @param activity null if the server's version does not report it
 */
public record ServerDetails(
    String host,
    String address,
    String version,
    Map<String, String> bundles,
    String health,
    List<String> findings,
    List<String> masterKeys,
    Servers.@Nullable Activity activity) {

  private static final FieldType<Map<String, String>> BUNDLES =
      LINES.as("a list of NAME=VERSION", ServerDetails::parseBundles, ServerDetails::formatBundles);

  private static final FieldType<Double> RATE =
      TEXT.as("a number", Double::valueOf, String::valueOf);

  private static final Layout<Traffic> TRAFFIC =
      fields ->
          new Traffic(
              fields.required("account", TEXT, Traffic::account),
              fields.required("name", TEXT, Traffic::name),
              fields.required("requests", RATE, Traffic::requestsPerSecond),
              fields.required("readUnits", RATE, Traffic::readUnitsPerSecond),
              fields.required("writeUnits", RATE, Traffic::writeUnitsPerSecond),
              fields.required("throttles", RATE, Traffic::throttlesPerSecond),
              fields.required("busy", RATE, Traffic::busySeconds));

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
              fields.required("requests", RATE, Servers.Activity::requestsPerSecond),
              fields.required("tables", listOf(objectOf(TRAFFIC)), Servers.Activity::tables),
              fields.required(
                  "accessKeys", listOf(objectOf(TRAFFIC)), Servers.Activity::accessKeys));

  /** Requires nothing, so that a missing detail cannot hide a running server. */
  static final Layout<ServerDetails> LAYOUT =
      fields ->
          new ServerDetails(
              fields.withDefault("host", TEXT, ServerDetails::host, ""),
              fields.withDefault("address", TEXT, ServerDetails::address, ""),
              fields.withDefault("version", TEXT, ServerDetails::version, ""),
              fields.withDefault("bundles", BUNDLES, ServerDetails::bundles, Map.of()),
              fields.withDefault("health", TEXT, ServerDetails::health, ""),
              fields.withDefault("findings", LINES, ServerDetails::findings, List.of()),
              fields.withDefault("masterKeys", LINES, ServerDetails::masterKeys, List.of()),
              fields.optional("activity", objectOf(ACTIVITY), ServerDetails::activity));

  private static Map<String, String> parseBundles(List<String> lines) {
    Map<String, String> bundles = new TreeMap<>();
    for (String line : lines) {
      int separator = line.indexOf('=');
      bundles.put(line.substring(0, separator), line.substring(separator + 1));
    }
    return bundles;
  }

  private static List<String> formatBundles(Map<String, String> bundles) {
    return new TreeMap<>(bundles)
        .entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }
}
