package io.stillpoint.plugins.config;

import java.util.Comparator;

/** What one configuration in Config Admin is about. Settings sort before instances. */
public record Subject(Kind kind, String name) implements Comparable<Subject> {
  private static final Comparator<Subject> ORDER =
      Comparator.comparing(Subject::kind).thenComparing(Subject::name);

  /** Says what the name is. */
  public enum Kind {
    /** The PID of a component with a single configuration. */
    SETTINGS,
    /** The name of an instance. */
    INSTANCE,
    /** The path of an instance's file that lacks {@code instance=}, which its backend reports. */
    UNNAMED_INSTANCE
  }

  public static Subject settings(String pid) {
    return new Subject(Kind.SETTINGS, pid);
  }

  public static Subject instance(String name) {
    return new Subject(Kind.INSTANCE, name);
  }

  public boolean isSettings() {
    return kind == Kind.SETTINGS;
  }

  @Override
  public int compareTo(Subject other) {
    return ORDER.compare(this, other);
  }
}
