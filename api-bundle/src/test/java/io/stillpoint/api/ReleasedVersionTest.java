package io.stillpoint.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Domain;
import aQute.bnd.osgi.Jar;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.version.Version;
import io.stillpoint.api.backend.BackendProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the exported packages with the newest jar in itests/baseline. A changed SPI needs a new
 * contract version, so that a backend that needs a later server is rejected at installation instead
 * of failing during a call.
 */
@Tag("RT-7")
class ReleasedVersionTest {
  private static final String PACKAGES = "io.stillpoint.api.";

  private static final String JAR = "stillpoint-api.jar";
  private static final String SOME_CLASS = "io/stillpoint/api/bytes/Bytes.class";
  private static final Version CONTRACT = new Version(BackendProperties.CONTRACT_VERSION);

  /** Holds made-up releases, with which the check itself is tested. */
  @TempDir Path releases;

  private static Optional<Path> newestJar(Path baselines) throws IOException {
    try (Stream<Path> versions = Files.list(baselines)) {
      return versions
          .filter(Files::isDirectory)
          .max(Comparator.comparing(version -> new Version(version.getFileName().toString())))
          .map(version -> version.resolve(JAR));
    }
  }

  /** Builds the API bundle from the compiled classes. */
  static Jar buildBundle() throws Exception {
    Path classes =
        Path.of(
            BackendProperties.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Builder builder = new Builder();
    builder.setProperties(Path.of("bnd.bnd").toAbsolutePath().toFile());
    builder.addClasspath(classes.toFile());
    builder.setProperty("-noimportjava", "true");
    builder.setProperty("Private-Package", PACKAGES + "*");
    Jar jar = builder.build();
    assertTrue(builder.isOk(), () -> builder.getErrors().toString());
    return jar;
  }

  /** Returns the packages' versions. */
  private static Set<Version> versions(Jar jar) throws Exception {
    return Domain.domain(jar.getManifest()).getExportPackage().entrySet().stream()
        .map(export -> new Version(export.getValue().getVersion()))
        .collect(Collectors.toSet());
  }

  /** Returns the lowest version that semantic versioning allows for the jar's changes. */
  private static Version minimumVersion(Jar jar, Path released) throws Exception {
    try (Jar before = new Jar(released.toFile())) {
      Version releasedVersion = Collections.max(versions(before));
      DiffPluginImpl differ = new DiffPluginImpl();
      Diff packages = differ.tree(jar).get("<api>").diff(differ.tree(before).get("<api>"));
      // These annotations do not affect binary compatibility.
      Diff.Ignore compatible =
          diff ->
              diff.getName().startsWith("org.jspecify.")
                  || diff.getName().startsWith("org.osgi.annotation.versioning.");
      return switch (packages.getDelta(compatible)) {
        case UNCHANGED, IGNORED -> releasedVersion;
        case MICRO, MINOR, ADDED ->
            new Version(releasedVersion.getMajor(), releasedVersion.getMinor() + 1, 0);
        default -> new Version(releasedVersion.getMajor() + 1, 0, 0);
      };
    }
  }

  private static void checkAgainst(Path released, Jar jar) throws Exception {
    Version minimum = minimumVersion(jar, released);
    assertTrue(
        CONTRACT.compareTo(minimum) >= 0,
        "the API changed since %s: CONTRACT_VERSION and each @Version must be %s or higher"
            .formatted(released, minimum));
  }

  @Test
  void requiresNewVersionForChangedApi() throws Exception {
    Optional<Path> released = newestJar(Path.of("..", "itests", "baseline"));
    assumeTrue(released.isPresent(), "there is no release yet");
    try (Jar jar = buildBundle()) {
      checkAgainst(released.get(), jar);
    }
  }

  @Test
  void exportsOnlyTheContractVersion() throws Exception {
    try (Jar jar = buildBundle()) {
      assertEquals(Set.of(CONTRACT), versions(jar));
    }
  }

  /** For a provider type, bnd would narrow the vendor's imports and allow new abstract methods. */
  @Test
  void hasNoProviderTypes() throws Exception {
    try (Jar jar = buildBundle()) {
      for (String name : jar.getResources().keySet()) {
        String content =
            new String(
                jar.getResource(name).openInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertFalse(content.contains("ProviderType"), name);
      }
    }
  }

  @Test
  void acceptsTheApiOfTheNewestRelease() throws Exception {
    releaseWithout("0.9", SOME_CLASS);
    releaseWithout("0.10");
    try (Jar jar = buildBundle()) {
      checkAgainst(newestJar(releases).orElseThrow(), jar);
    }
  }

  @Test
  void treatsAddedClassAsMinorChange() throws Exception {
    releaseWithout("0.1", SOME_CLASS);
    try (Jar jar = buildBundle()) {
      assertRequires(new Version(CONTRACT.getMajor(), CONTRACT.getMinor() + 1, 0), jar);
    }
  }

  @Test
  void treatsRemovedClassAsMajorChange() throws Exception {
    releaseWithout("0.1");
    try (Jar jar = buildBundle()) {
      jar.remove(SOME_CLASS);
      assertRequires(new Version(CONTRACT.getMajor() + 1, 0, 0), jar);
    }
  }

  /** Records the current API, less some classes, as a release. */
  private void releaseWithout(String version, String... classes) throws Exception {
    try (Jar jar = buildBundle()) {
      Stream.of(classes).forEach(jar::remove);
      jar.write(Files.createDirectory(releases.resolve(version)).resolve(JAR).toFile());
    }
  }

  private void assertRequires(Version version, Jar jar) throws IOException {
    Path released = newestJar(releases).orElseThrow();
    String error =
        assertThrows(AssertionError.class, () -> checkAgainst(released, jar)).getMessage();
    assertTrue(error.contains("must be " + version), error);
  }
}
