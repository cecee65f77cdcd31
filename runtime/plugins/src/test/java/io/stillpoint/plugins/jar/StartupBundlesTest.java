package io.stillpoint.plugins.jar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.plugins.Consent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which version of a plugin a server starts with, given only its own folders. */
@Tag("OPS-24")
class StartupBundlesTest {
  @TempDir Path data;
  private PluginStore store;
  private PluginState declared;
  private List<BundleFile> distribution;

  @BeforeEach
  void declareVersionTwo() throws Exception {
    distribution =
        List.of(
            new BundleFile(jar("bundles/other.jar", "other", 1).file(), 2),
            new BundleFile(jar("bundles/acme.jar", "acme", 1).file(), 2));
    store = new PluginStore(data);
    declared = PluginState.initial("acme").withDeclared(store.add(jar("2.jar", "acme", 2)));
    store.save(declared);
  }

  @Test
  void loadsTheDeclaredVersion() throws Exception {
    assertLoads("acme 2.0.0");
  }

  @Test
  void ignoresAJarThatACrashLeftUncommitted() throws Exception {
    store.add(jar("3.jar", "acme", 3));
    assertLoads("acme 2.0.0");
  }

  @Test
  void leavesOutOnlyThePluginWithTwoOwners() throws Exception {
    jar("deploy/3.jar", "acme", 3);
    assertLeftOut("the deployment and deploy/3.jar");
  }

  @Test
  void toleratesACopyOfTheDeclaredJar() throws Exception {
    Files.copy(
        data.resolve("2.jar"), Files.createDirectory(data.resolve("deploy")).resolve("2.jar"));
    assertLoads("acme 2.0.0");
  }

  @Test
  void leavesAnUninstalledPluginToAFile() throws Exception {
    store.save(declared.withDeclared(Source.ABSENT));
    assertEquals(distribution.subList(0, 1), select().bundles());
    jar("deploy/3.jar", "acme", 3);
    assertLoads("acme 3.0.0");
  }

  @Test
  void remembersTheFailedUpgradeBehindAPin() throws Exception {
    store.save(
        declared.withProbation(Optional.of(ProbationState.begun("2.0.0", false).failed("Bad."))));
    startup().pin(jar("3.jar", "acme", 3).file());
    assertTrue(new PluginStore(data).stateOf("acme").isPinnedOverFailure());
  }

  @Test
  void letsAPinOverrideEveryOwner() throws Exception {
    jar("deploy/3.jar", "acme", 3);
    startup().pin(distribution.get(1).jar());
    assertLoads("acme 1.0.0");
  }

  @Test
  @Tag("RT-8")
  void appliesTheTrustPolicyToDeclarationsAndPins() throws Exception {
    Files.writeString(data.resolve("stillpoint.cfg"), "trust=pinned");
    assertLeftOut("trust=pinned");
    assertThrows(RejectedJarException.class, () -> startup().pin(data.resolve("2.jar")));
  }

  @Test
  @Tag("RT-8")
  void refusesAnAlteredCopy() throws Exception {
    jar("data/plugins/" + ((Source.Stored) declared.declared()).sha256() + ".jar", "acme", 3);
    assertLeftOut("was changed");
  }

  @Test
  void keepsTheWholeStateAndOnlyItsJars() throws Exception {
    PluginState state =
        declared
            .withPin(Source.ABSENT)
            .withPrevious(Optional.of(store.add(jar("3.jar", "acme", 3))))
            .withProbation(Optional.of(ProbationState.begun("2.0.0", true).failed("It failed.")))
            .withFailedUpdate(new PluginState.FailedUpdate("abc", "It said:\nno=1"));
    store.save(state);
    store.add(jar("4.jar", "acme", 4));
    store.deleteUnused(Set.of());
    assertEquals(List.of(state), new PluginStore(data).states());
    try (Stream<Path> files = Files.list(data.resolve("data/plugins"))) {
      assertEquals(3, files.count(), "the index and two jars");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1.9.0, 1, 1.10.0, 1, true",
    "1.0.0, 1, 1.0.0, 1, false",
    "9.0.0, 1, 1.1.0, 2, true",
    "1.0.1, 2, 1.1.0, 1, false",
    "1.0.0.fix, 1, 1.0.0, 1, false",
    "1.0.0.fix, 1, 1.0.1.SNAPSHOT, 1, true",
    "1.0.0.HF1, 1, 1.0.0.SNAPSHOT, 1, false",
    "1.0.0, 1, 1.0.0.SNAPSHOT, 1, false",
    "1.0.0.SNAPSHOT, 1, 1.0.0, 1, true",
    "1.0.0.RC1, 1, 1.0.0, 1, true",
    "1.0.0.fix9, 1, 1.0.0.fix10, 1, true"
  })
  void supersedesBySchemaAndThenByVersion(
      String fix, int fixSchema, String shipped, int shippedSchema, boolean superseded)
      throws Exception {
    store.save(declared.withDeclared(store.add(jar("fix.jar", "acme", fix, fixSchema))));
    jar("bundles/acme.jar", "acme", shipped, shippedSchema);
    assertLoads("acme " + (superseded ? shipped : fix));
    assertEquals(superseded, select().notes().toString().contains("is superseded"));
  }

  @Test
  void supersedesOverridesThatAreNoLongerTrusted() throws Exception {
    jar("deploy/3.jar", "acme", 3);
    jar("bundles/acme.jar", "acme", 4);
    Files.writeString(data.resolve("stillpoint.cfg"), "trust=pinned");
    assertLoads("acme 4.0.0");
    assertEquals(2, select().notes().size());
  }

  /** Without its manifest, the declared jar might be the newer one. */
  @Test
  void needsAPinIfTheCopyOfASupersededJarIsLost() throws Exception {
    jar("bundles/acme.jar", "acme", 3);
    Files.delete(store.fileOf((Source.Stored) declared.declared()));
    assertLeftOut("cannot be read");

    startup().pin(distribution.get(1).jar());
    assertLoads("acme 3.0.0");
  }

  @Test
  void keepsAndReportsAnOlderPin() throws Exception {
    startup().pin(data.resolve("2.jar"));
    jar("bundles/acme.jar", "acme", 3);
    assertLoads("acme 2.0.0");
    assertTrue(
        select()
            .notes()
            .contains("acme 2.0.0 from this server's pin hides the newer shipped 3.0.0."));
  }

  @Test
  void refusesTheShippedBundleInPlaceOfAHigherSchema() throws Exception {
    Source raised = store.add(jar("fix.jar", "acme", "2", 1));
    Overrides overrides = new Overrides(ShippedJars.in(data.resolve("bundles")), store);
    overrides.requireShippedCanReplace(declared);
    assertThrows(
        RejectedJarException.class,
        () -> overrides.requireShippedCanReplace(declared.withDeclared(raised)));
  }

  @Test
  @Tag("RT-8")
  void keepsANeededJarAndHashesItAgainAfterTheChange() throws Exception {
    Source.Stored needed = store.add(jar("3.jar", "acme", 3));
    store.deleteUnused(Set.of(needed.sha256()));
    assertTrue(store.isIntact(needed));
    jar("data/plugins/" + needed.sha256() + ".jar", "acme", 4);
    assertFalse(store.isIntact(needed));
  }

  private StartupBundles startup() throws IOException {
    return new StartupBundles(distribution, new PluginStore(data), data);
  }

  private StartupBundles.Selection select() throws Exception {
    return startup().select(new DeployFolder(data.resolve("deploy")), data.resolve("cache"));
  }

  private void assertLoads(String title) throws Exception {
    assertEquals(List.of(), select().problems());
    assertEquals(2, select().bundles().size());
    assertEquals(title, PluginJar.read(select().bundles().get(1).jar(), title).title());
  }

  private void assertLeftOut(String reason) throws Exception {
    assertEquals(distribution.subList(0, 1), select().bundles());
    String problem = select().problems().get(0);
    assertTrue(problem.contains(reason), problem);
  }

  private PluginJar jar(String path, String bundle, int version) throws Exception {
    return jar(path, bundle, "" + version, 0);
  }

  private PluginJar jar(String path, String bundle, String version, int schema) throws Exception {
    Manifest manifest = new Manifest();
    Map.of(
            "Manifest-Version",
            "1.0",
            "Bundle-SymbolicName",
            bundle,
            "Bundle-Version",
            version,
            "Bundle-Activator",
            Consent.class.getName(),
            "Provide-Capability",
            "stillpoint.backend;schema=" + schema)
        .forEach(manifest.getMainAttributes()::putValue);
    Path file = data.resolve(path);
    Files.createDirectories(file.getParent());
    // Any class that needs no other can stand for the activator.
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest);
        InputStream activator = Consent.class.getResourceAsStream("Consent.class")) {
      out.putNextEntry(new JarEntry("io/stillpoint/plugins/Consent.class"));
      activator.transferTo(out);
    }
    return PluginJar.read(file, path);
  }
}
