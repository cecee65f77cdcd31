package io.stillpoint.format.table;

/**
 * Reports stored data whose format number is not the one that this version reads. Such data is not
 * damaged, so nothing may replace or delete it.
 */
public final class UnsupportedFormatException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final long found;
  private final int supported;

  private UnsupportedFormatException(String subject, long found, int supported) {
    super(message(subject, found, supported));
    this.found = found;
    this.supported = supported;
  }

  /**
   * Throws unless a stored format number is the supported one.
   *
   * @param subject begins the message, such as "The table document"
   */
  public static void check(String subject, long found, int supported) {
    if (found != supported) {
      throw new UnsupportedFormatException(subject, found, supported);
    }
  }

  /** Returns true for the format of an earlier build, and false for that of a newer version. */
  public boolean isEarlier() {
    return found < supported;
  }

  /** Returns the message with another subject, for a caller that can name the data more exactly. */
  public String messageAbout(String subject) {
    return message(subject, found, supported);
  }

  private static String message(String subject, long found, int supported) {
    return found < supported
        ? ("%s was written by an earlier build of Stillpoint (format %s), which this version cannot"
                + " read. It has not been changed. Export its tables with that build, and import them"
                + " with this one.")
            .formatted(subject, found)
        : ("%s has format %s; this version of Stillpoint reads up to format %s: start the newer"
                + " version that wrote it.")
            .formatted(subject, found, supported);
  }
}
