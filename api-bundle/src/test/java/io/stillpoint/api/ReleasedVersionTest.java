package io.stillpoint.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Domain;
import aQute.bnd.osgi.Jar;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.version.Version;
import io.stillpoint.api.backend.BackendProperties;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The exported packages against those of the last release in baseline/: what changed has a new
 * version, so that a backend that was built for the old one is refused and never fails in a call.
 * All packages have one version, the contract's.
 *
 * <p>What was broken on purpose, and what noticed: the packages at the last release's version (a
 * change without a new version); one package at a version of its own.
 */
@Tag("RT-7")
class ReleasedVersionTest {
  private static final String PACKAGES = "io.stillpoint.api.";

  private static Path released;
  private static Version releasedVersion;

  @BeforeAll
  static void findTheLastRelease() throws Exception {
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
      releasedVersion = versions(jar).iterator().next();
    }
  }

  /** The API as its module builds it. */
  static Jar built() throws Exception {
    Path classes =
        Path.of(
            BackendProperties.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Builder builder = new Builder();
    builder.addClasspath(classes.toFile());
    builder.setProperty("-noimportjava", "true");
    builder.setProperty("Private-Package", PACKAGES + "*");
    Jar jar = builder.build();
    assertTrue(builder.isOk(), () -> builder.getErrors().toString());
    return jar;
  }

  private static Set<Version> versions(Jar jar) throws Exception {
    return Domain.domain(jar.getManifest()).getExportPackage().values().stream()
        .map(attributes -> new Version(attributes.getVersion()))
        .collect(Collectors.toSet());
  }

  /** The least version that a jar may have after what it changed since the last release. */
  private static Version leastVersion(Jar jar) throws Exception {
    try (Jar before = new Jar(released.toFile())) {
      DiffPluginImpl differ = new DiffPluginImpl();
      Diff packages = differ.tree(jar).get("<api>").diff(differ.tree(before).get("<api>"));
      return switch (packages.getDelta()) {
        case UNCHANGED, IGNORED -> releasedVersion;
        case MICRO, MINOR, ADDED ->
            new Version(releasedVersion.getMajor(), releasedVersion.getMinor() + 1, 0);
        default -> new Version(releasedVersion.getMajor() + 1, 0, 0);
      };
    }
  }

  @Test
  void whatChangedSinceTheLastReleaseHasANewVersion() throws Exception {
    try (Jar jar = built()) {
      Version contract = new Version(BackendProperties.CONTRACT_VERSION);
      assertEquals(Set.of(contract), versions(jar), "each package has the contract's version");
      Version least = leastVersion(jar);
      assertTrue(
          contract.compareTo(least) >= 0,
          () ->
              "the API changed since "
                  + released
                  + ": CONTRACT_VERSION and each @Version are "
                  + least
                  + " at least");
    }
  }

  @Test
  void aClassThatIsMissingIsAChange() throws Exception {
    try (Jar jar = new Jar(released.toFile())) {
      assertEquals(releasedVersion, leastVersion(jar));
      jar.remove("io/stillpoint/api/bytes/Bytes.class");
      assertEquals(releasedVersion.getMajor() + 1, leastVersion(jar).getMajor());
    }
  }
}
