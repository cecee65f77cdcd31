package io.stillpoint.tck.bundle;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Folders;
import io.stillpoint.tck.harness.PreviousVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;

/** Runs the jar of an earlier release in Apache Felix, with the libraries that it embeds. */
public final class PreviousJar implements PreviousVersion {
  private static final Pattern SCHEMA = Pattern.compile(";\\s*schema(?::\\w+)?\\s*=\\s*\"?(\\d+)");

  private final Path jar;
  private final Map<String, String> settings;

  private PreviousJar(Path jar, Map<String, String> settings) {
    this.jar = jar;
    this.settings = Map.copyOf(settings);
  }

  /**
   * Returns the jar that the system property {@code stillpoint.tck.previous} names, or empty if
   * that is unset.
   *
   * @param settings the configuration with which that jar opens the test's database. Paths must be
   *     absolute
   */
  public static Optional<PreviousVersion> fromProperty(Map<String, String> settings) {
    String jar = System.getProperty("stillpoint.tck.previous", "");
    if (jar.isEmpty()) {
      return Optional.empty();
    }
    Path file = Path.of(jar).toAbsolutePath();
    if (!Files.isRegularFile(file)) {
      throw new AssertionError(
          "There is no file "
              + file
              + ". Set stillpoint.tck.previous to the jar of your last release.");
    }
    return Optional.of(new PreviousJar(file, settings));
  }

  @Override
  public BackendUnderTest.Instance open() throws IOException {
    Path folder = Files.createTempDirectory("stillpoint-tck-previous");
    TestFramework framework = new TestFramework(folder);
    Running running = new Running(framework, folder);
    try {
      framework.start(jar);
      framework.configure(settings);
      framework.awaitStatus(InstanceStatus.SERVING);
      return running;
    } catch (BundleException | IOException | InterruptedException | AssertionError e) {
      running.close();
      throw new IOException("the previous jar " + jar + " does not serve: " + e.getMessage(), e);
    }
  }

  /** Compares the jar's manifest with the one that the build has generated for this version. */
  @Override
  public boolean hasSameSchema() throws IOException {
    return schema(headers()) == schema(currentBundle().headers());
  }

  @Override
  public boolean refuseUpgrade() throws IOException {
    Path folder = Files.createTempDirectory("stillpoint-tck-refused");
    try (Running running = new Running(new TestFramework(folder), folder)) {
      running.framework().start(currentBundle());
      running.framework().refuseUpgrade(settings);
      return true;
    } catch (BundleException | InterruptedException e) {
      throw new IOException("this version's bundle does not start: " + e.getMessage(), e);
    }
  }

  private Attributes headers() throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      return file.getManifest().getMainAttributes();
    }
  }

  private ClassPathBundle currentBundle() throws IOException {
    return ClassPathBundle.find(headers().getValue(Constants.BUNDLE_SYMBOLICNAME));
  }

  private static int schema(Attributes headers) {
    Matcher schema = SCHEMA.matcher(String.valueOf(headers.getValue(Constants.PROVIDE_CAPABILITY)));
    return schema.find() ? Integer.parseInt(schema.group(1)) : 0;
  }

  private record Running(TestFramework framework, Path folder)
      implements BackendUnderTest.Instance {
    @Override
    public StorageEngine storage() {
      return framework.requireService(StorageEngine.class);
    }

    @Override
    public @Nullable CoordinationStore coordination() {
      return framework.service(CoordinationStore.class);
    }

    @Override
    public @Nullable SnapshotEngine snapshots() {
      return framework.service(SnapshotEngine.class);
    }

    @Override
    public void close() throws IOException {
      try {
        framework.stop();
      } catch (BundleException | InterruptedException e) {
        throw new IOException("cannot stop the previous jar", e);
      } finally {
        if (Files.exists(folder)) {
          Folders.delete(folder);
        }
      }
    }
  }
}
