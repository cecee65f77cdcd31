package io.stillpoint.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Domain;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.version.Version;
import io.stillpoint.api.backend.BackendProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the exported packages with the newest jar in itests/baseline. A changed SPI needs a new
 * contract version, so that a backend that needs a later server is rejected at installation instead
 * of failing during a call.
 */
@Tag("RT-7")
class ReleasedVersionTest {
  private static final String PACKAGES = "io.stillpoint.api.";

  /**
   * The old and new value of {@link BackendProperties#CHANGE_COUNT}. The engine never reads that
   * property by name, so a backend that was compiled with the old value still works.
   */
  private static final Set<String> RENAMED_PROPERTY =
      Set.of("stillpoint.news", "stillpoint.changeCount");

  private static Path released;
  private static Version releasedVersion;

  @BeforeAll
  static void findLatestBaseline() throws Exception {
    try (Stream<Path> versions = Files.list(Path.of("..", "itests", "baseline"))) {
      released =
          versions
              .map(version -> version.resolve("stillpoint-api.jar"))
              .filter(Files::exists)
              .max(
                  Comparator.comparing(
                      jar -> new Version(jar.getParent().getFileName().toString())))
              .orElseThrow();
    }
    try (Jar jar = new Jar(released.toFile())) {
      releasedVersion = Collections.max(versions(jar));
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

  /** Returns the packages' versions, without the second exports for bundles of contract 1.0. */
  private static Set<Version> versions(Jar jar) throws Exception {
    return Domain.domain(jar.getManifest()).getExportPackage().entrySet().stream()
        .filter(export -> !Processor.isDuplicate(export.getKey()))
        .map(export -> new Version(export.getValue().getVersion()))
        .collect(Collectors.toSet());
  }

  /** Returns the lowest version that semantic versioning allows for the jar's changes. */
  private static Version minimumVersion(Jar jar) throws Exception {
    try (Jar before = new Jar(released.toFile())) {
      DiffPluginImpl differ = new DiffPluginImpl();
      Diff packages = differ.tree(jar).get("<api>").diff(differ.tree(before).get("<api>"));
      // These annotations do not affect binary compatibility.
      Diff.Ignore compatible =
          diff ->
              diff.getName().startsWith("org.jspecify.")
                  || diff.getName().startsWith("org.osgi.annotation.versioning.")
                  || RENAMED_PROPERTY.contains(diff.getName());
      return switch (packages.getDelta(compatible)) {
        case UNCHANGED, IGNORED -> releasedVersion;
        case MICRO, MINOR, ADDED ->
            new Version(releasedVersion.getMajor(), releasedVersion.getMinor() + 1, 0);
        default -> new Version(releasedVersion.getMajor() + 1, 0, 0);
      };
    }
  }

  @Test
  void requiresNewVersionForChangedApi() throws Exception {
    try (Jar jar = buildBundle()) {
      Version contract = new Version(BackendProperties.CONTRACT_VERSION);
      assertEquals(Set.of(contract), versions(jar), "each package has the contract's version");
      Version minimum = minimumVersion(jar);
      assertTrue(
          contract.compareTo(minimum) >= 0,
          () ->
              "the API changed since "
                  + released
                  + ": CONTRACT_VERSION and each @Version must be "
                  + minimum
                  + " or higher");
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
  void treatsRemovedClassAsMajorChange() throws Exception {
    try (Jar jar = new Jar(released.toFile())) {
      assertEquals(releasedVersion, minimumVersion(jar));
      jar.remove("io/stillpoint/api/bytes/Bytes.class");
      assertEquals(releasedVersion.getMajor() + 1, minimumVersion(jar).getMajor());
    }
  }
}
