package io.stillpoint.simulator.world;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import java.time.Duration;

/**
 * A version of the simulated plugin. Its name, which is also the content of its jar, says how it
 * behaves.
 *
 * @param server the one that {@link Defect#REFUSED_BY_ONE} means
 */
public record PluginVersion(int schema, long number, Defect defect, String server) {
  static final Duration CANARY_TIME = Duration.ofSeconds(4);

  public enum Defect {
    NONE,
    REFUSED_BY_ONE,
    FAILS_TO_START,
    FAILS_AS_CANARY,
    FAILS_AFTER_CANARY
  }

  /** Parses a declaration. An absent plugin is a good version with the first schema. */
  public static PluginVersion of(Declaration plugin) {
    if (plugin.isAbsent()) {
      return new PluginVersion(1, 0, Defect.NONE, "");
    }
    String[] parts = ((Plugin) plugin).version().split("/", -1);
    return new PluginVersion(
        Integer.parseInt(parts[0]), Long.parseLong(parts[1]), Defect.valueOf(parts[2]), parts[3]);
  }

  public Bytes jar() {
    return Bytes.utf8(toString());
  }

  public Plugin declaration() {
    return new Plugin(PluginHost.BUNDLE, Plugin.Origin.JAR, toString(), jar().sha256().hex());
  }

  public boolean mustStopAtFirstServer() {
    return defect == Defect.FAILS_TO_START || defect == Defect.FAILS_AS_CANARY;
  }

  boolean hasFailedAfter(Duration served) {
    return switch (defect) {
      case NONE, REFUSED_BY_ONE -> false;
      case FAILS_TO_START -> true;
      case FAILS_AS_CANARY -> served.compareTo(CANARY_TIME.minusSeconds(1)) >= 0;
      case FAILS_AFTER_CANARY -> served.compareTo(CANARY_TIME.multipliedBy(2)) >= 0;
    };
  }

  @Override
  public String toString() {
    return schema + "/" + number + "/" + defect + "/" + server;
  }
}
