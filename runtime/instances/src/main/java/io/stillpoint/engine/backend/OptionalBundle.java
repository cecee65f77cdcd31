package io.stillpoint.engine.backend;

import io.stillpoint.server.config.NpmPackage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/**
 * Installs and starts a bundle of {@code lib/optional} when its service is first needed.
 * Thread-safe.
 *
 * @param <S> the type of the bundle's service
 */
public record OptionalBundle<S>(BundleContext context, String jarName, Class<S> type) {
  /** The jar with the S3 store and the DynamoDB client. */
  public static final String AWS = "stillpoint-aws.jar";

  /** Shared, because the users of two services may need the same bundle at once. */
  private static final Object START_LOCK = new Object();

  /** Returns the service, or throws if the bundle cannot start or has not registered it yet. */
  public S service() throws IOException {
    Path jar =
        Path.of(String.valueOf(context.getProperty("stillpoint.bundles")))
            .resolveSibling("lib/optional/" + jarName);
    try {
      synchronized (START_LOCK) {
        if (context.getServiceReference(type) == null) {
          context.installBundle(jar.toUri().toString()).start(Bundle.START_TRANSIENT);
        }
      }
    } catch (BundleException e) {
      String remark = NpmPackage.leavesOut("S3 and migrations");
      throw new IOException("Cannot load " + jar + ": " + e.getMessage() + remark, e);
    }
    return Optional.ofNullable(context.getServiceReference(type))
        .map(context::getService)
        .orElseThrow(() -> new IOException(jarName + " has not started yet."));
  }

  /** Returns whether a bundle is one of those that are installed on first use. */
  public static boolean isOptional(Bundle bundle) {
    return bundle.getLocation().contains("/lib/optional/");
  }
}
