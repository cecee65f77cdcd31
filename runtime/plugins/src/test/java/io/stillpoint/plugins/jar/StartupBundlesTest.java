package io.stillpoint.plugins.jar;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
            .withFailedUpdate(new PluginState.FailedUpdate("abc", "It said:\nno=1"));
    store.save(state);
    store.add(jar("4.jar", "acme", 4));
    store.deleteUnused(Set.of());
    assertEquals(List.of(state), new PluginStore(data).states());
    try (Stream<Path> files = Files.list(data.resolve("data/plugins"))) {
      assertEquals(3, files.count(), "the index and two jars");
    }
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
    Manifest manifest = new Manifest();
    Map.of(
            "Manifest-Version",
            "1.0",
            "Bundle-SymbolicName",
            bundle,
            "Bundle-Version",
            "" + version,
            "Bundle-Activator",
            Consent.class.getName(),
            "Provide-Capability",
            "stillpoint.backend")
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
