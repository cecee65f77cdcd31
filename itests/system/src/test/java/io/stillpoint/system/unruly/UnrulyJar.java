package io.stillpoint.system.unruly;

import io.stillpoint.vendor.MemoryStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/** Packs the classes of the unruly backend, and of the vendor's that it is made of. */
public final class UnrulyJar {
  /** The symbolic name of a bundle, before its instance's name. */
  public static final String NAME = "com.example.";

  private UnrulyJar() {}

  /**
   * Writes a bundle.
   *
   * @param instance the one that it registers
   * @param habit what it does at its start or stop; empty for nothing
   */
  public static Path write(Path to, String instance, String habit) throws IOException {
    Manifest manifest = new Manifest();
    Attributes headers = manifest.getMainAttributes();
    headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    headers.putValue("Bundle-ManifestVersion", "2");
    headers.putValue("Bundle-SymbolicName", NAME + instance);
    headers.putValue("Bundle-Version", "1.0.0");
    headers.putValue("Bundle-Activator", Unruly.class.getName());
    headers.putValue("Provide-Capability", "stillpoint.backend;stillpoint.backend=" + instance);
    headers.putValue(
        "Import-Package",
        Stream.of("backend", "bytes", "coordination", "error", "snapshot")
                .map(name -> "io.stillpoint.api." + name + ",")
                .reduce("", String::concat)
            + "io.stillpoint.api.storage,org.osgi.framework,org.slf4j");
    headers.putValue(Unruly.INSTANCE, instance);
    headers.putValue(Unruly.HABIT, habit);
    try (OutputStream file = Files.newOutputStream(to);
        JarOutputStream jar = new JarOutputStream(file, manifest)) {
      for (Class<?> each : List.of(Unruly.class, MemoryStorage.class)) {
        addPackage(jar, each, habit);
      }
    }
    return to;
  }

  /** Every class beside one that a habit needs, from a folder of classes or from a jar. */
  private static void addPackage(JarOutputStream jar, Class<?> one, String habit)
      throws IOException {
    String folder = one.getPackageName().replace('.', '/');
    try {
      URI source = one.getProtectionDomain().getCodeSource().getLocation().toURI();
      if (Files.isDirectory(Path.of(source))) {
        add(jar, folder, Path.of(source).resolve(folder), habit);
      } else {
        try (FileSystem files = FileSystems.newFileSystem(Path.of(source))) {
          add(jar, folder, files.getPath(folder), habit);
        }
      }
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }

  private static void add(JarOutputStream jar, String folder, Path from, String habit)
      throws IOException {
    String staying = StayingThread.class.getSimpleName() + ".class";
    try (Stream<Path> classes = Files.list(from)) {
      for (Path each : classes.sorted().toList()) {
        String name = each.getFileName().toString();
        if (name.endsWith(".class")
            && (!name.equals(staying) || habit.equals(Unruly.KEEPS_A_THREAD))) {
          jar.putNextEntry(new ZipEntry(folder + "/" + name));
          Files.copy(each, jar);
        }
      }
    }
  }
}
