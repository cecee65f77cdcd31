package io.stillpoint.support.schema;

import java.util.Optional;

/**
 * The format numbers of the databases that a backend can open. Check a database before the first
 * write to it, because the refusal tells the operator that nothing has changed. Immutable.
 *
 * @param oldest the oldest format that the backend reads or migrates
 * @param newest the format that the backend writes
 */
public record FormatRange(int oldest, int newest) {
  /** Returns the range of a backend that has no migrations. */
  public static FormatRange only(int format) {
    return new FormatRange(format, format);
  }

  /**
   * Returns the operator's error message for a format outside this range, or else empty.
   *
   * @param subject names the database at the start of a sentence
   */
  public Optional<String> refusal(String subject, long format) {
    if (format < oldest) {
      return Optional.of(
          ("%s was written by an earlier build of Stillpoint (format %s), which this version cannot"
                  + " read. It has not been changed. Export its tables with that build, and import"
                  + " them with this one.")
              .formatted(subject, format));
    }
    if (format > newest) {
      return Optional.of(
          ("%s has format %s; this version of Stillpoint reads up to format %s: start the newer"
                  + " version that wrote it. If that was an updated backend, add --pin with its jar.")
              .formatted(subject, format, newest));
    }
    return Optional.empty();
  }
}
