package io.stillpoint.system.dynamics;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.Deflater;

/** Writes modified copies of shipped bundles, by default of the SQLite bundle. */
public final class BundleJar {
  static final String SQLITE = "bundles/2-storage/stillpoint-sqlite.jar";

  private static final Map<String, String> COMPONENTS =
      Map.of(
          "postgres",
          "io.stillpoint.postgres.PostgresComponent",
          "sqlite",
          "io.stillpoint.sqlite.SqliteComponent");
  private static final List<Class<?>> DEFECT_CLASSES =
      List.of(
          DefectiveComponent.class,
          DefectiveComponent.Activator.class,
          DefectiveStorage.class,
          RecodedSortKeys.class);

  private BundleJar() {}

  /** Resolves a path in the distribution under test. */
  static Path inDistribution(String path) {
    return Path.of(System.getProperty("stillpoint.distribution")).resolve(path);
  }

  /** Writes the bundle with a different version. */
  public static Path withVersion(Path to, String version) throws IOException {
    return withVersion(SQLITE, to, version);
  }

  /** Writes another bundle of the distribution with a different version. */
  public static Path withVersion(String bundle, Path to, String version) throws IOException {
    return withHeaders(bundle, to, Map.of("Bundle-Version", version), component -> component);
  }

  /**
   * Writes the bundle as a third-party backend, with its own symbolic name and configuration PID.
   */
  public static Path asVendor(Path to, String symbolicName) throws IOException {
    return asVendor(to, symbolicName, "");
  }

  /** Also appends attributes, each with a leading semicolon, to the backend's capability. */
  public static Path asVendor(Path to, String symbolicName, String attributes) throws IOException {
    return withHeaders(
        SQLITE,
        to,
        Map.of(
            "Bundle-SymbolicName",
            symbolicName,
            "Provide-Capability",
            "stillpoint.backend;pid=\""
                + symbolicName
                + "\";stillpoint.backend=vendor"
                + attributes),
        component -> component.replace("\"io.stillpoint.sqlite\"", "\"" + symbolicName + "\""));
  }

  /**
   * Writes the PostgreSQL bundle as the vendor's backend {@code acme}, which servers can share.
   *
   * @param defect a constant of {@link DefectiveComponent}, or empty
   */
  public static Path acme(Path to, String version, int schema, String defect) throws IOException {
    return defective(
        "postgres",
        to,
        Map.of(
            "Bundle-SymbolicName",
            "com.acme",
            "Bundle-Version",
            version,
            "Provide-Capability",
            "stillpoint.backend;stillpoint.backend=acme;pid=com.acme;settings=io.stillpoint.postgres.Settings$Provider;schema="
                + schema),
        "com.acme",
        defect);
  }

  /**
   * Writes a new version of a shipped backend.
   *
   * @param backend {@code postgres} or {@code sqlite}
   * @param schemaIncrease is added to the schema in the manifest; the database is not migrated, so
   *     other servers may keep running
   * @param defect a constant of {@link DefectiveComponent}, or empty
   */
  public static Path shipped(
      String backend, Path to, String version, int schemaIncrease, String defect)
      throws IOException {
    try (JarFile from = new JarFile(inDistribution(storageBundle(backend)).toFile())) {
      String capability =
          Pattern.compile("(?<=schema=)\\d+")
              .matcher(from.getManifest().getMainAttributes().getValue("Provide-Capability"))
              .replaceFirst(
                  schema -> String.valueOf(Integer.parseInt(schema.group()) + schemaIncrease))
              .replace(";upgrade=offline", "");
      return defective(
          backend,
          to,
          Map.of("Bundle-Version", version, "Provide-Capability", capability),
          "io.stillpoint." + backend,
          defect);
    }
  }

  /** Makes a PostgreSQL bundle accept only the schema version after its own. */
  public static Path forNextPostgresSchema(Path bundle) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(bundle)) {
      Path migrations = jar.getPath("io/stillpoint/postgres/database/Migrations.class");
      // The instructions dup, bipush VERSION and getstatic, which construct the only migration.
      String raised =
          Pattern.compile("(?s)(?<=\\x59\\x10).(?=\\xb2)")
              .matcher(Files.readString(migrations, StandardCharsets.ISO_8859_1))
              .replaceFirst(version -> Character.toString(version.group().charAt(0) + 1));
      Files.writeString(migrations, raised, StandardCharsets.ISO_8859_1);
    }
    return bundle;
  }

  /** Returns the IDs of the processes that have started a jar with a defect. */
  public static Set<Long> startedBy(Path jar) throws IOException {
    Path starts = Path.of(jar + DefectiveComponent.STARTS_SUFFIX);
    return Files.exists(starts)
        ? Files.readAllLines(starts).stream().map(Long::valueOf).collect(Collectors.toSet())
        : Set.of();
  }

  /** Ends the present and future hangs of a jar. Deleting the jar's folder does the same. */
  public static void endHangs(Path jar) throws IOException {
    Files.writeString(Path.of(jar + DefectiveComponent.RELEASE_SUFFIX), "");
  }

  private static String storageBundle(String backend) {
    return "bundles/2-storage/stillpoint-" + backend + ".jar";
  }

  private static Path defective(
      String backend, Path to, Map<String, String> identity, String pid, String defect)
      throws IOException {
    String component = COMPONENTS.get(backend);
    Map<String, String> headers = new HashMap<>(identity);
    headers.put(DefectiveComponent.DEFECT_HEADER, defect);
    headers.put(DefectiveComponent.COMPONENT_HEADER, component);
    if (!defect.isEmpty()) {
      headers.put(DefectiveComponent.JAR_HEADER, to.toAbsolutePath().toString());
      headers.put("Bundle-Activator", DefectiveComponent.Activator.class.getName());
    }
    withHeaders(
        storageBundle(backend),
        to,
        headers,
        xml ->
            xml.replace("\"io.stillpoint." + backend + "\"", "\"" + pid + "\"")
                .replace(component, DefectiveComponent.class.getName()));
    try (FileSystem jar = FileSystems.newFileSystem(to)) {
      for (Class<?> type : DEFECT_CLASSES) {
        String entry = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream in = type.getResourceAsStream(entry)) {
          Files.createDirectories(jar.getPath(entry).getParent());
          Files.copy(in, jar.getPath(entry));
        }
      }
    }
    return to;
  }

  /** Writes the bundle with the given manifest headers replaced. */
  public static Path withHeaders(Path to, Map<String, String> headers) throws IOException {
    return withHeaders(SQLITE, to, headers, component -> component);
  }

  /** Writes a bundle that starts, but whose instances are FAILED because of an invalid default. */
  static Path withFailingInstances(Path to) throws IOException {
    String invalid = "<property name=\"concurrency\" value=\"none\"/><implementation";
    return withHeaders(SQLITE, to, Map.of(), xml -> xml.replace("<implementation", invalid));
  }

  /** Writes the bundle with a new version and an additional entry of zeros. */
  static Path withPadding(Path to, String version, int megabytes) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(withVersion(to, version));
        OutputStream out = Files.newOutputStream(jar.getPath("padding"))) {
      byte[] megabyte = new byte[1 << 20];
      for (int i = 0; i < megabytes; i++) {
        out.write(megabyte);
      }
    }
    return to;
  }

  /** Writes the bundle with a new version and without one entry. */
  static Path without(Path to, String version, String entry) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(withVersion(to, version))) {
      Files.delete(jar.getPath(entry));
    }
    return to;
  }

  private static Path withHeaders(
      String bundle, Path to, Map<String, String> headers, UnaryOperator<String> components)
      throws IOException {
    try (JarFile from = new JarFile(inDistribution(bundle).toFile())) {
      Manifest manifest = new Manifest(from.getManifest());
      headers.forEach(
          (name, value) -> manifest.getMainAttributes().put(new Attributes.Name(name), value));
      try (OutputStream file = Files.newOutputStream(to);
          JarOutputStream jar = new JarOutputStream(file, manifest)) {
        jar.setLevel(Deflater.NO_COMPRESSION);
        for (JarEntry entry : Collections.list(from.entries())) {
          if (!entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME)) {
            jar.putNextEntry(new JarEntry(entry.getName()));
            try (InputStream in = from.getInputStream(entry)) {
              if (entry.getName().matches("OSGI-INF/[^/]+\\.xml")) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                jar.write(components.apply(text).getBytes(StandardCharsets.UTF_8));
              } else {
                in.transferTo(jar);
              }
            }
          }
        }
      }
    }
    return to;
  }
}
