package io.stillpoint.plugins.jar;

import java.nio.file.Path;

/** A bundle jar and the OSGi start level, 1 to 9, at which to install it. */
public record BundleFile(Path jar, int startLevel) {
  /** Start level of backends. It is below the engine's, so backends stop after the engine. */
  public static final int BACKEND_START_LEVEL = 2;
}
