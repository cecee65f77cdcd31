package io.stillpoint.plugins.jar;

import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Pattern;
import org.osgi.framework.Version;

/** The backend, version and schema version that a jar's manifest declares. */
record Release(String backend, Version version, int schema) {
  private static final Pattern PRERELEASE =
      Pattern.compile("(?i)(alpha|beta|m|rc|snapshot)[-_\\d]*");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,20}");

  /** Differs from OSGi's order, in which 1.0.0.SNAPSHOT follows 1.0.0, and fix9 follows fix10. */
  private static final Comparator<Version> ORDER =
      Comparator.comparingInt(Version::getMajor)
          .thenComparingInt(Version::getMinor)
          .thenComparingInt(Version::getMicro)
          .thenComparing(version -> !PRERELEASE.matcher(version.getQualifier()).matches())
          .thenComparing(Release::sortableQualifier);

  /** The schema decides first, because no version can open a database with a higher schema. */
  boolean supersedes(Release other) {
    return schema == other.schema ? hasHigherVersionThan(other) : schema > other.schema;
  }

  boolean hasHigherVersionThan(Release other) {
    return ORDER.compare(version, other.version) > 0;
  }

  /** Returns the version, and also the schema version if that of the other release differs. */
  String describeBeside(Release other) {
    return version + (schema == other.schema ? "" : " (schema " + schema + ")");
  }

  private static String sortableQualifier(Version version) {
    return NUMBER
        .matcher(version.getQualifier().toLowerCase(Locale.ROOT))
        .replaceAll(number -> "%20s".formatted(number.group()));
  }
}
