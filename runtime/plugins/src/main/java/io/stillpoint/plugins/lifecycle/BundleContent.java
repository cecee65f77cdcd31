package io.stillpoint.plugins.lifecycle;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarFile;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.osgi.framework.Bundle;

/**
 * Reads the content of an installed bundle from the framework, which may hold the only copy once
 * the original jar has been overwritten.
 */
final class BundleContent {
  private static final int CHUNK_BYTES = 1 << 16;

  private BundleContent() {}

  /** Returns whether a bundle and a jar contain exactly the same files. */
  static boolean matches(Bundle bundle, Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      int files = 0;
      for (ZipEntry entry : Collections.list(file.entries())) {
        if (!entry.isDirectory()) {
          files++;
          URL installed = bundle.getEntry(entry.getName());
          if (installed == null || !isSame(installed, file, entry)) {
            return false;
          }
        }
      }
      return files == files(bundle, "/").size();
    }
  }

  /** Writes the files of a bundle to a new jar. */
  static void write(Bundle bundle, Path jar) throws IOException {
    try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(jar));
        ZipOutputStream out = new ZipOutputStream(file)) {
      out.setLevel(Deflater.BEST_SPEED);
      for (String path : files(bundle, "/")) {
        out.putNextEntry(new ZipEntry(path));
        try (InputStream in = bundle.getEntry(path).openStream()) {
          in.transferTo(out);
        }
      }
    }
  }

  private static boolean isSame(URL installed, JarFile file, ZipEntry entry) throws IOException {
    try (InputStream installedBytes = installed.openStream();
        InputStream jarBytes = file.getInputStream(entry)) {
      byte[] chunk;
      do {
        chunk = installedBytes.readNBytes(CHUNK_BYTES);
        if (!Arrays.equals(chunk, jarBytes.readNBytes(CHUNK_BYTES))) {
          return false;
        }
      } while (chunk.length > 0);
      return true;
    }
  }

  /** Lists the files below a folder of the bundle, excluding those of fragments. */
  private static List<String> files(Bundle bundle, String folder) {
    Enumeration<String> paths = bundle.getEntryPaths(folder);
    List<String> files = new ArrayList<>();
    while (paths != null && paths.hasMoreElements()) {
      String path = paths.nextElement();
      if (path.endsWith("/")) {
        files.addAll(files(bundle, path));
      } else {
        files.add(path);
      }
    }
    return files;
  }
}
