package io.stillpoint.launcher.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;

/** Writes copies of the shipped SQLite bundle with modified manifest headers. */
public final class ModifiedSqliteJar {
  private ModifiedSqliteJar() {}

  public static Path write(Path to, String version) throws IOException {
    return write(to, Map.of("Bundle-Version", version));
  }

  public static Path write(Path to, Map<String, String> headers) throws IOException {
    Path built =
        Path.of(System.getProperty("stillpoint.distribution"))
            .resolve("bundles/2-storage/stillpoint-sqlite.jar");
    try (JarFile from = new JarFile(built.toFile())) {
      Manifest manifest = new Manifest(from.getManifest());
      headers.forEach(
          (name, value) -> manifest.getMainAttributes().put(new Attributes.Name(name), value));
      try (OutputStream file = Files.newOutputStream(to);
          JarOutputStream jar = new JarOutputStream(file, manifest)) {
        jar.setLevel(Deflater.BEST_SPEED);
        for (JarEntry entry : Collections.list(from.entries())) {
          if (!entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME)) {
            jar.putNextEntry(new JarEntry(entry.getName()));
            try (InputStream in = from.getInputStream(entry)) {
              in.transferTo(jar);
            }
          }
        }
      }
    }
    return to;
  }
}
