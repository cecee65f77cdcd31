package io.stillpoint.plugins.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.Overrides;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.ShippedJars;
import io.stillpoint.plugins.jar.Source;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which events the watcher raises for changes in deploy/. */
@Tag("RT-2")
class DeployWatcherTest {
  @TempDir private Path folder;

  private final List<String> events = new ArrayList<>();
  private Optional<String> problem = Optional.empty();

  private PluginStore store;
  private DeployWatcher watcher;

  @BeforeEach
  void watch() throws IOException {
    store = new PluginStore(folder);
    watcher =
        new DeployWatcher(
            new DeployedJars(
                new DeployFolder(folder), new Overrides(new ShippedJars(List.of()), store)),
            store,
            this::follow);
  }

  private void follow(Optional<String> bundle, List<Path> files) {
    files.forEach(file -> events.add("+" + file.getFileName()));
    if (files.isEmpty()) {
      events.add("-" + bundle.orElse(""));
    }
    if (problem.isPresent()) {
      throw new AdminException(problem.get());
    }
  }

  private static byte[] jar(String symbolicName) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Bundle-SymbolicName", symbolicName);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new JarOutputStream(bytes, manifest).close();
    return bytes.toByteArray();
  }

  private void poll(int times) throws IOException {
    for (int i = 0; i < times; i++) {
      watcher.poll();
    }
  }

  private void assertEvents(String... steps) {
    assertEquals(List.of(steps), events);
    events.clear();
  }

  @Test
  void deploysStableJarOnce() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(1);
    assertEvents();
    poll(5);
    assertEvents("+x.jar");
    Files.write(file, jar("com.example.x.longer"));
    poll(5);
    assertEvents("-com.example.x", "+x.jar");
    Files.delete(file);
    poll(5);
    assertEvents("-com.example.x.longer");
  }

  @Test
  void waitsForIncompleteJar() throws IOException {
    byte[] whole = jar("com.example.x");
    Path file = folder.resolve("x.jar");
    for (int half = whole.length / 2; half < whole.length; half += 20) {
      Files.write(file, Arrays.copyOf(whole, half));
      poll(3);
    }
    assertEvents();
    Files.write(file, whole);
    poll(2);
    assertEvents("-", "+x.jar");
    Files.write(file, Arrays.copyOf(whole, whole.length / 2));
    poll(20);
    assertEvents("+x.jar");
  }

  @Test
  void retriesRejectedJarOnlyWhenThePluginsStateChanges() throws IOException {
    problem = Optional.of("It has two owners.");
    Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(20);
    assertEvents("+x.jar");
    problem = Optional.empty();
    store.save(PluginState.initial("com.example.x").withDeclared(Source.ABSENT));
    poll(20);
    assertEvents("+x.jar");
    assertEquals(List.of(), watcher.rejectedFiles());
  }

  @Test
  void deploysOtherJarsBeforeUnnamedOne() throws IOException {
    Files.write(folder.resolve("a.jar"), jar(";singleton:=true"));
    Files.write(folder.resolve("b.jar"), jar("com.example.b"));
    poll(20);
    assertEvents("+b.jar", "+a.jar");
  }

  @Test
  void keepsBundleWhenJarIsRenamed() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    Files.move(file, folder.resolve("y.jar"));
    poll(3);
    assertEvents("+x.jar", "+y.jar");
  }

  @Test
  void detectsRemovalRightAfterRename() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    Path renamed = Files.move(file, folder.resolve("y.jar"));
    poll(1);
    Files.delete(renamed);
    poll(2);
    assertEvents("+x.jar", "-com.example.x");
  }

  @Test
  void listsRejectedFileUntilItChanges() throws IOException {
    problem = Optional.of("It is not trusted.");
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    assertEquals(List.of(new RejectedFile("x.jar", "It is not trusted.")), watcher.rejectedFiles());
    problem = Optional.empty();
    Files.write(file, jar("com.example.another"));
    poll(2);
    assertEquals(List.of(), watcher.rejectedFiles());
    problem = Optional.of("It is home.");
    Files.delete(file);
    poll(2);
    assertEquals(List.of(new RejectedFile("x.jar", "It is home.")), watcher.rejectedFiles());
  }
}
