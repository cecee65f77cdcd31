package io.stillpoint.system.faulty;

import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.embedded.EmbeddedStorage;
import io.stillpoint.support.schema.FormatRange;
import io.stillpoint.support.snapshot.PagedSnapshot;
import io.stillpoint.vendor.MemoryStore;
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

/** Packages the faulty backend, and the example backend that it wraps, as a bundle. */
public final class FaultyJar {
  /** The prefix of the symbolic name, which ends with the instance name. */
  public static final String NAME = "com.example.";

  private FaultyJar() {}

  /**
   * Writes a bundle.
   *
   * @param instance the name of the instance that it registers
   * @param lifecycleFault the fault to inject on start or stop, or an empty string
   */
  public static Path write(Path to, String instance, String lifecycleFault) throws IOException {
    Manifest manifest = new Manifest();
    Attributes headers = manifest.getMainAttributes();
    headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    headers.putValue("Bundle-ManifestVersion", "2");
    headers.putValue("Bundle-SymbolicName", NAME + instance);
    headers.putValue("Bundle-Version", "1.0.0");
    headers.putValue("Bundle-Activator", FaultyBackend.class.getName());
    headers.putValue("Provide-Capability", "stillpoint.backend;stillpoint.backend=" + instance);
    headers.putValue(
        "Import-Package",
        Stream.of("backend", "bytes", "coordination", "error", "snapshot")
                .map(name -> "io.stillpoint.api." + name + ",")
                .reduce("", String::concat)
            + "io.stillpoint.api.storage,org.osgi.framework,org.slf4j");
    headers.putValue(FaultyBackend.INSTANCE, instance);
    headers.putValue(FaultyBackend.LIFECYCLE_FAULT, lifecycleFault);
    try (OutputStream file = Files.newOutputStream(to);
        JarOutputStream jar = new JarOutputStream(file, manifest)) {
      for (Class<?> each :
          List.of(
              FaultyBackend.class,
              MemoryStore.class,
              EmbeddedStorage.class,
              InstanceSettings.class,
              FormatRange.class,
              PagedSnapshot.class,
              BlockingCalls.class)) {
        addPackage(jar, each, lifecycleFault);
      }
    }
    return to;
  }

  /** Copies the classes of a package from a class folder or a jar. */
  private static void addPackage(JarOutputStream jar, Class<?> member, String lifecycleFault)
      throws IOException {
    String folder = member.getPackageName().replace('.', '/');
    try {
      URI source = member.getProtectionDomain().getCodeSource().getLocation().toURI();
      if (Files.isDirectory(Path.of(source))) {
        add(jar, folder, Path.of(source).resolve(folder), lifecycleFault);
      } else {
        try (FileSystem files = FileSystems.newFileSystem(Path.of(source))) {
          add(jar, folder, files.getPath(folder), lifecycleFault);
        }
      }
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }

  private static void add(JarOutputStream jar, String folder, Path from, String lifecycleFault)
      throws IOException {
    String leakedThread = "LeakedThread.class";
    try (Stream<Path> classes = Files.list(from)) {
      for (Path each : classes.sorted().toList()) {
        String name = each.getFileName().toString();
        if (name.endsWith(".class")
            && (!name.equals(leakedThread) || lifecycleFault.equals(FaultyBackend.LEAKS_THREAD))) {
          jar.putNextEntry(new ZipEntry(folder + "/" + name));
          Files.copy(each, jar);
        }
      }
    }
  }
}
