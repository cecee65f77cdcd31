package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.LINES;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a server's report that {@code server:list} shows.
 *
 * @param address the URL on which the endpoint listens; empty if it does not
 * @param bundles the version of each bundle, by symbolic name
 * @param health the name of the server's overall health status
 * @param findings the health checks that are not OK
 * @param masterKeys the fingerprints of the master keys that it can read
 */
public record ServerDetails(
    String host,
    String address,
    String version,
    Map<String, String> bundles,
    String health,
    List<String> findings,
    List<String> masterKeys) {

  private static final FieldType<Map<String, String>> BUNDLES =
      LINES.as("a list of NAME=VERSION", ServerDetails::parseBundles, ServerDetails::formatBundles);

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
              fields.withDefault("masterKeys", LINES, ServerDetails::masterKeys, List.of()));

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
