package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the shipped jars contain no test code and none of the TCK's hooks. */
@Tag("SNAP-9")
class ShippedHooksIT {
  private static final Path DISTRIBUTION = Path.of(System.getProperty("stillpoint.distribution"));

  /** The jars that {@code contract:run} runs in a separate process. The server never loads them. */
  private static final Path TCK_JARS = DISTRIBUTION.resolve("lib/kit");

  /** Matches the names of hook classes and methods in a class file's constant pool. */
  private static final Pattern HOOK_NAMES =
      Pattern.compile(
          "[\\w/]*(TestHooks|SnapshotHooks|StandardHooks|PausePoint)"
              + "|failNextFetch|roundTrips|dropAttempts|pauseAt");

  private static final Pattern TEST_NAMES =
      Pattern.compile("io/stillpoint/tck/|org/junit/|" + HOOK_NAMES);

  /** The one permitted mutable static: all instances share the native library. */
  private static final String ALLOWED_STATIC = "io.stillpoint.sqlite.database.NativeLibrary.loaded";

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
  void shippedClassesDoNotReferenceHooks() throws Exception {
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
          if (entry.getName().endsWith(".class")) {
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
