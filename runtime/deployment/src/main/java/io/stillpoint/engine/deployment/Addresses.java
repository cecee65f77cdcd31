package io.stillpoint.engine.deployment;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.engine.backend.InstanceProperties;
import java.io.File;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns the location that a backend declares into an address, which is unique among all servers.
 */
final class Addresses {
  private static final String IN_DATA_FOLDER = "data-folder:";

  /** What precedes the path in a URL, such as {@code file://} or {@code jdbc:h2:}. */
  private static final Pattern URL_SCHEME = Pattern.compile("(\\w+:)+(//)?");

  private Addresses() {}

  /**
   * The same path names a different file on each server. A path within the data folder stays the
   * same when the folder moves.
   */
  static String of(InstanceProperties instance, String server, @Nullable Path folder) {
    if (instance.behavior().updateMode() == UpdateMode.OVERLAPPING || folder == null) {
      return instance.location();
    }
    String relative = withoutFolder(instance.location(), folder);
    return (relative.equals(instance.location()) ? "" : IN_DATA_FOLDER) + server + ":" + relative;
  }

  static boolean isInDataFolder(String address) {
    return address.startsWith(IN_DATA_FOLDER);
  }

  /** Removes a folder from the start of the path in a location, which may be a URL. */
  static String withoutFolder(String location, Path folder) {
    Matcher scheme = URL_SCHEME.matcher(location);
    int path = scheme.lookingAt() ? scheme.end() : 0;
    return location.startsWith(folder + File.separator, path)
        ? location.substring(0, path) + location.substring(path + folder.toString().length())
        : location;
  }
}
