package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * The version of the storage contract that the server implements. All API packages carry this
 * version, so a bundle's imports show which contract it was built for (RT-7).
 *
 * @param version the major and minor version, such as {@code 1.0}
 */
public record ContractVersion(String version) {
  private static final String API = "io.stillpoint.api";

  /** Returns whether a package is part of the contract. */
  public static boolean covers(String packageName) {
    return packageName.startsWith(API + ".");
  }

  /** Reads the version from the API bundle; empty if that is not among the jars. */
  public static Optional<ContractVersion> findIn(List<Path> jars) throws IOException {
    for (Path jar : jars) {
      if (PluginJar.symbolicName(jar).equals(API)) {
        return Clause.parse(PluginJar.headers(jar).getValue("Export-Package")).stream()
            .map(exported -> exported.attributes().get("version"))
            .map(Version::parseVersion)
            .findFirst()
            .map(version -> new ContractVersion(majorMinor(version)));
      }
    }
    return Optional.empty();
  }

  /** Returns an error message if the jar was built for an incompatible version. */
  public Optional<String> mismatch(PluginJar jar) {
    Version implemented = Version.parseVersion(version);
    return jar.imports().stream()
        .filter(clause -> clause.names().stream().anyMatch(ContractVersion::covers))
        .map(clause -> clause.attributes().get("version"))
        .flatMap(ContractVersion::range)
        .filter(range -> !range.includes(implemented))
        .map(range ->
            "It was built for storage contract "
                + majorMinor(range.getLeft())
                + ", but this server implements "
                + version
                + "; install a bundle built for "
                + version
                + ".")
        .findFirst();
  }

  /** Parses a range. A missing or malformed one is skipped and left to the OSGi resolver. */
  private static Stream<VersionRange> range(String text) {
    try {
      return text == null ? Stream.empty() : Stream.of(new VersionRange(text));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }

  private static String majorMinor(Version version) {
    return version.getMajor() + "." + version.getMinor();
  }
}
