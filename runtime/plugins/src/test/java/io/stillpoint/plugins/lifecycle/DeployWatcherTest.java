package io.stillpoint.plugins.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.plugins.jar.DeployFolder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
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

  /** Modifies the folder while a jar is being deployed. */
  private Consumer<Path> duringDeploy = jar -> {};

  private Optional<String> restoreProblem = Optional.empty();

  private DeployWatcher watcher;

  @BeforeEach
  void watch() {
    watcher =
        new DeployWatcher(
            new DeployFolder(folder),
            new DeployWatcher.Deployer() {
              @Override
              public Optional<String> onAdded(Path jar) {
                events.add("+" + jar.getFileName());
                duringDeploy.accept(jar);
                return problem;
              }

              @Override
              public Optional<String> onRemoved(String symbolicName) {
                events.add("-" + symbolicName);
                return problem;
              }

              @Override
              public Optional<String> onRejectedRemoved(String symbolicName) {
                events.add("=" + symbolicName);
                if (restoreProblem.isPresent()) {
                  return restoreProblem;
                }
                try {
                  Files.write(folder.resolve(symbolicName + ".jar"), jar(symbolicName));
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
                return Optional.empty();
              }

              @Override
              public boolean isInstalled(String symbolicName) {
                return true;
              }
            });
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
    assertEvents("+x.jar");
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
    assertEvents("+x.jar");
    Files.write(file, Arrays.copyOf(whole, whole.length / 2));
    poll(20);
    assertEvents("+x.jar");
  }

  @Test
  void restoresJarWhenRejectedReplacementIsRemoved() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    for (byte[] bad : List.of(jar("com.example.x;a=b"), Arrays.copyOf(jar("com.example.x"), 50))) {
      problem = Optional.of("It does not start.");
      Files.write(file, bad);
      poll(20);
      assertEvents("+x.jar", "+x.jar");
      Files.delete(file);
      poll(1);
      assertEvents("=com.example.x");
      assertEquals(List.of(), watcher.rejectedFiles());
      problem = Optional.empty();
      Files.move(folder.resolve("com.example.x.jar"), file);
      poll(2);
    }
    Files.delete(file);
    poll(1);
    assertEvents("+x.jar", "-com.example.x");
  }

  /** The restore is not retried on every poll, which would flood the log. */
  @Test
  void keepsBundleWhenJarCannotBeRestored() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    problem = Optional.of("It does not start.");
    restoreProblem = Optional.of("The disk is full.");
    Files.write(file, jar("com.example.x;a=b"));
    poll(2);
    Files.delete(file);
    poll(20);
    assertEvents("+x.jar", "+x.jar", "=com.example.x");
    assertEquals(
        List.of(restoreProblem.orElseThrow()),
        watcher.rejectedFiles().stream().map(RejectedFile::reason).toList());
  }

  /** The server renames a jar after its bundle just as an operator starts copying to that name. */
  @Test
  void keepsBundleWhenRenamedJarIsOverwritten() throws IOException {
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    byte[] half = Arrays.copyOf(jar("com.example.x"), 50);
    duringDeploy =
        jar -> {
          try {
            Files.delete(file);
            Files.write(folder.resolve("com.example.x.jar"), half);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    poll(4);
    assertEvents("+x.jar");
  }

  @Test
  void ignoresRemovalOfRejectedJar() throws IOException {
    problem = Optional.of("It is not trusted.");
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    Files.delete(file);
    poll(1);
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
    poll(1);
    assertEvents("+x.jar", "-com.example.x");
  }

  @Test
  void listsRejectedFileUntilItChanges() throws IOException {
    problem = Optional.of("It is not trusted.");
    Path file = Files.write(folder.resolve("x.jar"), jar("com.example.x"));
    poll(2);
    assertEquals(
        List.of(new RejectedFile("x.jar", "It is not trusted.", "")), watcher.rejectedFiles());
    problem = Optional.empty();
    Files.write(file, jar("com.example.another"));
    poll(2);
    assertEquals(List.of(), watcher.rejectedFiles());
    problem = Optional.of("It is home.");
    Files.delete(file);
    poll(2);
    assertEquals(
        List.of(new RejectedFile("x.jar", "It is home.", "com.example.another")),
        watcher.rejectedFiles());
  }
}
