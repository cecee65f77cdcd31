package io.stillpoint.engine.backend;

import io.stillpoint.api.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * Identifies a bundle by its files, because two builds may declare the same version. The checksum
 * only notices a change; whether a jar may run at all is for the trust policy to decide.
 */
@Component
public final class BundleFingerprints implements BackendVersions {
  /** Of a longer file, such as an embedded driver, only the start and the length count. */
  private static final int MAX_BYTES = 128 << 10;

  private final BundleContext context;
  private final Map<Long, Fingerprint> byBundle = new ConcurrentHashMap<>();

  private record Fingerprint(long modified, String text) {}

  @Activate
  public BundleFingerprints(BundleContext context) {
    this.context = context;
  }

  @Override
  public Optional<String> fingerprint(InstanceProperties instance) {
    Bundle bundle = context.getBundle(instance.provider().bundleId());
    if (bundle == null) {
      return Optional.empty();
    }
    long modified = bundle.getLastModified();
    Fingerprint known = byBundle.get(instance.provider().bundleId());
    if (known == null || known.modified() != modified) {
      known =
          new Fingerprint(
              modified,
              "%s %s %x"
                  .formatted(bundle.getSymbolicName(), bundle.getVersion(), checksum(bundle)));
      byBundle.put(instance.provider().bundleId(), known);
    }
    return Optional.of(known.text());
  }

  /** Adds up the files, whose order changes when a jar is rebuilt for a rollback. */
  private static long checksum(Bundle bundle) {
    Enumeration<URL> entries = bundle.findEntries("/", "*", true);
    return entries == null
        ? 0
        : Collections.list(entries).stream()
            .filter(entry -> !entry.getPath().endsWith("/"))
            .mapToLong(BundleFingerprints::checksum)
            .sum();
  }

  private static long checksum(URL file) {
    try (InputStream in = file.openStream()) {
      CRC32C checksum = new CRC32C();
      checksum.update(Bytes.utf8(file.getPath() + " " + in.available()).array());
      checksum.update(in.readNBytes(MAX_BYTES));
      return checksum.getValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
