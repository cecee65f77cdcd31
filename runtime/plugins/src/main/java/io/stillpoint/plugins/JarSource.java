package io.stillpoint.plugins;

import java.util.List;

/**
 * Where to get a jar.
 *
 * @param location {@code mvn:GROUP/ARTIFACT/VERSION}, an HTTPS URL, or an absolute path on the
 *     server
 * @param sha256 the expected digest in hexadecimal; may be empty unless the location is a URL
 * @param repositories the URLs of Maven repositories; none for those in the Maven settings of the
 *     server's user
 */
public record JarSource(String location, String sha256, List<String> repositories) {
  /** Returns whether a location is something to download, and not a path. */
  public static boolean isDownload(String location) {
    return location.matches("(?s)(mvn:|https?://).*");
  }
}
