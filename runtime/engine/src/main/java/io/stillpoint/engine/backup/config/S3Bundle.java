package io.stillpoint.engine.backup.config;

import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.engine.backup.store.BackupStore;
import io.stillpoint.engine.backup.store.S3Connector;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/** Installs and starts the S3 bundle when a store first needs it. */
final class S3Bundle {
  private final BundleContext context;

  S3Bundle(BundleContext context) {
    this.context = context;
  }

  synchronized BackupStore connect(S3Connector.Address address) {
    Path jar =
        Path.of(String.valueOf(context.getProperty("stillpoint.bundles")))
            .resolveSibling("lib/optional/stillpoint-s3.jar");
    try {
      if (context.getServiceReference(S3Connector.class) == null) {
        context.installBundle(jar.toUri().toString()).start(Bundle.START_TRANSIENT);
      }
    } catch (BundleException e) {
      throw new BackupException(
          "Cannot load S3 support from " + jar + ": " + e.getMessage(), false, e);
    }
    return Optional.ofNullable(context.getServiceReference(S3Connector.class))
        .map(context::getService)
        .orElseThrow(() -> new BackupException("S3 support has not started yet.", true, null))
        .connect(address);
  }
}
