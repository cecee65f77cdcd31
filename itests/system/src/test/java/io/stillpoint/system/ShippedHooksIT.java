package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.stillpoint.support.hook.TestHook;
import io.stillpoint.tck.harness.SnapshotHooks;
import io.stillpoint.tck.harness.StandardHooks;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks which test hooks ship, that they do nothing, and that nothing outside can replace them.
 */
@Tag("SNAP-9")
class ShippedHooksIT {
  private static final Path DISTRIBUTION = Path.of(System.getProperty("stillpoint.distribution"));

  /** The jars that {@code contract:run} runs in a separate process. The server never loads them. */
  private static final Path TCK_JARS = DISTRIBUTION.resolve("lib/kit");

  /** Matches the names of hook classes and methods in a class file's constant pool. */
  private static final Pattern HOOK_NAMES =
      Pattern.compile(
          "TestHooks|SnapshotHooks|StandardHooks|PausePoint"
              + "|failNextFetch|roundTrips|dropAttempts|pauseAt");

  private static final Pattern TEST_NAMES =
      Pattern.compile("io/stillpoint/tck/|org/junit/|" + HOOK_NAMES);

  /** The one permitted mutable static: all instances share the native library. */
  private static final String ALLOWED_STATIC = "io.stillpoint.sqlite.database.NativeLibrary.loaded";

  private static final Set<String> SHIPPED_HOOKS =
      Set.of(
          "io.stillpoint.cassandra.cql.Interceptor",
          "io.stillpoint.mongodb.database.StepListener",
          "io.stillpoint.postgres.snapshot.StepListener",
          "io.stillpoint.sqlite.snapshot.StepListener",
          "io.stillpoint.server.hook.StepListener",
          "io.stillpoint.support.hook.TestHook",
          "io.stillpoint.support.snapshot.SnapshotListener");

  @TempDir private Path folder;

  private static List<String> findNames(Pattern names, InputStream classFile) throws IOException {
    String content = new String(classFile.readAllBytes(), StandardCharsets.ISO_8859_1);
    return names.matcher(content).results().map(match -> match.group()).distinct().toList();
  }

  private static List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.walk(DISTRIBUTION)) {
      List<Path> jars =
          files
              .filter(file -> file.getFileName().toString().matches("stillpoint-.*\\.jar"))
              .toList();
      assertTrue(jars.size() >= 5, jars + " in " + DISTRIBUTION);
      return jars;
    }
  }

  @Test
  void shippedClassesDoNotReferenceTestCode() throws Exception {
    List<String> findings = new ArrayList<>();
    int classes = 0;
    for (Path jar : jars()) {
      Pattern names = jar.startsWith(TCK_JARS) ? HOOK_NAMES : TEST_NAMES;
      try (JarFile file = new JarFile(jar.toFile())) {
        for (JarEntry entry : file.stream().toList()) {
          if (entry.getName().endsWith(".class")) {
            classes++;
            for (String what : findNames(names, file.getInputStream(entry))) {
              findings.add(jar.getFileName() + ": " + entry.getName() + " has " + what);
            }
          }
        }
      }
    }
    assertTrue(classes > 300, classes + " classes were scanned");
    assertEquals(List.of(), findings, "[SNAP-9/not-shipped] hooks in shipped jars");
  }

  /**
   * A server can only pass a hook that exists in its bundle. So if all of those behave like the
   * defaults, no setting, request or command can activate one.
   */
  @Test
  void shippedHooksAreKnownInertAndPrivate() throws Exception {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    Set<String> interfaces = new TreeSet<>();
    List<String> findings = new ArrayList<>();
    for (Path jar : jars()) {
      if (jar.startsWith(TCK_JARS)) {
        continue;
      }
      try (JarFile file = new JarFile(jar.toFile())) {
        Attributes manifest = file.getManifest().getMainAttributes();
        for (JavaClass hook : hooksIn(file)) {
          if (hook.isInterface()) {
            interfaces.add(hook.getName());
          }
          findings.addAll(waysToActivate(hook));
          if (String.valueOf(manifest.getValue("Export-Package"))
              .matches("(.*,)?" + Pattern.quote(hook.getPackageName()) + "([;,].*)?")) {
            findings.add(jar.getFileName() + " exports " + hook.getName());
          }
        }
      }
    }
    assertEquals(List.of(), findings, "[SNAP-9/inert] hooks that could be activated");
    assertEquals(SHIPPED_HOOKS, interfaces, "[SNAP-9/listed] update docs/internals/testing.md too");
    assertFalse(waysToActivate(new ClassFileImporter().importClass(StandardHooks.class)).isEmpty());
  }

  /**
   * Returns the subtypes of {@link TestHook} in a bundle and in its copies of the support
   * libraries.
   */
  private List<JavaClass> hooksIn(JarFile bundle) throws IOException {
    List<Location> locations = new ArrayList<>(List.of(Location.of(bundle)));
    for (JarEntry support :
        bundle.stream().filter(entry -> entry.getName().endsWith("-support.jar")).toList()) {
      Path copy = Files.createTempFile(folder, "support", ".jar");
      Files.write(copy, bundle.getInputStream(support).readAllBytes());
      try (JarFile file = new JarFile(copy.toFile())) {
        locations.add(Location.of(file));
      }
    }
    return new ClassFileImporter()
            .withImportOption(location -> location.contains("!/io/stillpoint/"))
            .importLocations(locations)
            .stream()
            .filter(type -> type.isAssignableTo(TestHook.class))
            .toList();
  }

  /** An abstract method would let a lambda, which this scan cannot see, implement the hook. */
  private static List<String> waysToActivate(JavaClass hook) {
    return hook.getMethods().stream()
        .filter(
            method -> !hook.isInterface() || method.getModifiers().contains(JavaModifier.ABSTRACT))
        .map(JavaMethod::getFullName)
        .toList();
  }

  /** Static state would let a hook on one instance affect another instance. */
  @Test
  void backendsAndHooksHaveNoStaticState() throws Exception {
    List<String> findings = new ArrayList<>();
    int classes = 0;
    for (Path jar : jars()) {
      if (!jar.getFileName()
          .toString()
          .matches("stillpoint-(sqlite|postgres|mongodb|cassandra)\\.jar")) {
        continue;
      }
      try (JarFile file = new JarFile(jar.toFile());
          URLClassLoader loader =
              new URLClassLoader(
                  new URL[] {jar.toUri().toURL()}, ShippedHooksIT.class.getClassLoader())) {
        for (JarEntry entry : file.stream().toList()) {
          if (entry.getName().matches("io/.*\\.class")) {
            classes++;
            String name = entry.getName().replaceFirst("\\.class$", "").replace('/', '.');
            findings.addAll(mutableStatics(Class.forName(name, false, loader)));
          }
        }
      }
    }
    assertTrue(classes > 100, classes + " classes were scanned");
    findings.addAll(mutableStatics(StandardHooks.class));
    assertEquals(List.of(), findings, "[SNAP-9/no-static] static state");
    assertEquals(1, mutableStatics(WithState.class).size(), "the check detects a static hook");
  }

  private static List<String> mutableStatics(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
        .filter(field -> !ALLOWED_STATIC.equals(type.getName() + "." + field.getName()))
        .filter(field -> !Modifier.isFinal(field.getModifiers()) || isHook(field.getType()))
        .map(Field::toString)
        .toList();
  }

  private static boolean isHook(Class<?> type) {
    return type.getSimpleName().matches(".*(Hooks|Parts|PausePoint|Watch|Atomic).*");
  }

  @SuppressWarnings("unused")
  private static final class WithState {
    static final SnapshotHooks HOOKS = null;
  }

  @Test
  void scanDetectsKnownHookClasses() throws Exception {
    for (Class<?> one : List.of(SnapshotHooks.class, StandardHooks.class, ShippedHooksIT.class)) {
      try (InputStream bytes =
          one.getResourceAsStream(one.getName().replaceAll(".*\\.", "") + ".class")) {
        assertFalse(findNames(HOOK_NAMES, bytes).isEmpty(), one::getName);
      }
    }
  }
}
