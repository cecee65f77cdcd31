package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.stillpoint.system.dynamics.TableWorkload;
import io.stillpoint.system.kill.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes a release from a copy of the sources, and uses it as a vendor without a checkout would. The
 * property {@code stillpoint.release} names the repository folder of an existing release instead.
 */
@Tag("VEND-1")
@Tag("guide")
class ReleaseIT {
  /** Adds the release and a cache of third-party artifacts to Maven's repositories. */
  private static final String SETTINGS =
      """
      <settings><profiles><profile>
        <id>vendor</id>
        <activation><activeByDefault>true</activeByDefault></activation>
        <repositories>
          <repository><id>stillpoint</id><url>%s</url></repository>
          <repository>%2$s</repository>
        </repositories>
        <pluginRepositories><pluginRepository>%2$s</pluginRepository></pluginRepositories>
      </profile></profiles></settings>
      """;

  private static final String CACHE =
      "<id>cache</id><url>%s</url><releases><checksumPolicy>ignore</checksumPolicy></releases>";

  @TempDir static Path folder;
  private static Path repository;
  private static Path home;

  @BeforeAll
  static void release() throws Exception {
    repository = Path.of(System.getProperty("stillpoint.release", folder + "/release"));
    if (!Files.exists(repository)) {
      run(
          Workspace.copySources(folder.resolve("sources")),
          "mvn -B -ntp deploy -P 'release,!analysis' -DskipTests -Dmaven.install.skip"
              + " -Dmaven.repo.local='%s' -Drelease.repository=%s"
                  .formatted(Workspace.DOWNLOADS, repository.toUri()));
    }
    home = Files.createDirectory(folder.resolve("server"));
    // The archive without a runtime has no classifier, like the pom.
    String archive = artifact("distribution", ".pom").toString().replaceAll("pom$", "tar.gz");
    run(home, "tar --strip-components=1 -xzf '" + archive + "'");
  }

  private static String run(Path in, String command) throws Exception {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", command).directory(in.toFile()).redirectErrorStream(true);
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = shell.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), () -> command + "\n" + output);
    return output;
  }

  private static List<Path> files(Path root, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private static Path artifact(String name, String suffix) throws IOException {
    List<Path> found = files(repository.resolve("io/stillpoint/stillpoint-" + name), suffix);
    assertFalse(found.isEmpty(), () -> name + " has no " + suffix);
    return found.get(found.size() - 1);
  }

  @Test
  @Tag("DEV-4")
  void publishesArchiveAndNpmPackageWithRuntime() throws Exception {
    String npmPackage = artifact("distribution", ".tgz").toString();
    for (String file : List.of(npmPackage, npmPackage.replaceAll("tgz$", "tar.gz"))) {
      String listing = run(folder, "tar -tzf '" + file + "'");
      assertTrue(listing.contains("/jre/bin/java\n"), file);
      assertTrue(listing.lines().anyMatch(name -> name.matches("[^/]+/NOTICE")), file);
    }
  }

  @Test
  void sbomOfFilesWithRuntimeAddsThatRuntime() throws Exception {
    String release =
        run(folder, "tar -xzOf '" + artifact("distribution", ".tgz") + "' package/jre/release");
    ArrayNode components = sbomBeside(".tgz");

    String version = components.remove(0).get("purl").asText().replace("pkg:generic/openjdk@", "");
    assertTrue(release.contains("JAVA_VERSION=\"" + version + "\""), release);
    assertEquals(sbomBeside(".pom"), components);
  }

  /** Returns the components of the SBOM that is for the same platform as another file. */
  private static ArrayNode sbomBeside(String suffix) throws IOException {
    String sbom = artifact("distribution", suffix).toString().replace(suffix, "-cyclonedx.json");
    return new ObjectMapper().readTree(Path.of(sbom).toFile()).withArray("components");
  }

  @Test
  void publishesSourcesJavadocAndStandalonePoms() throws Exception {
    for (String library :
        List.of("api", "backend-support", "format", "junit", "server-support", "tck")) {
      artifact(library, "-sources.jar");
      artifact(library, "-javadoc.jar");
    }
    for (Path pom : files(repository, ".pom")) {
      String text = Files.readString(pom);
      assertFalse(text.contains("<parent>"), pom::toString);
      assertEquals(pom.toString().contains("-bom-"), text.contains("<dependencyManagement>"));
    }
    String bom = Files.readString(artifact("bom", ".pom"));
    assertFalse(bom.matches("(?s).*<dependency>\\s*<groupId>(?!io.stillpoint<).*"), bom);
    assertFalse(Files.exists(repository.resolve("io/stillpoint/stillpoint-engine")));
  }

  @Test
  void sbomListsExactlyTheShippedLibraries() throws Exception {
    Map<String, String> shipped = new HashMap<>();
    for (Path jar : files(home, ".jar")) {
      addDigests(jar.getFileName().toString(), Files.readAllBytes(jar), shipped);
    }
    Set<String> scripts = entries(files(home, "stillpoint-console.jar").get(0));
    scripts.removeIf(entry -> !entry.startsWith("web/npm."));
    Set<String> engineBundle = entries(files(home, "stillpoint-engine.jar").get(0));
    for (JsonNode library : sbomBeside(".pom")) {
      List<String> digests = library.path("hashes").findValuesAsText("content");

      assertTrue(
          shipped.keySet().removeAll(digests)
              || scripts.remove(scriptOf(library))
              || holdsClassesOf(library.get("name").asText(), engineBundle),
          () -> "not shipped: " + library.get("purl"));
    }
    // The matrix behind contract:run is Stillpoint's own test code.
    assertEquals(List.of("stillpoint-tck.jar"), List.copyOf(shipped.values()), "not listed");
    assertEquals(Set.of(), scripts, "not listed");
  }

  /**
   * The engine's bundle holds the classes of several modules and of one library, not their jars.
   */
  private static boolean holdsClassesOf(String artifact, Set<String> bundle) throws IOException {
    if (artifact.equals("aircompressor-v3")) {
      return bundle.contains("io/airlift/compress/v3/zstd/ZstdInputStream.class");
    }
    Path sources =
        SourceTree.ROOT.resolve(
            artifact.replaceFirst("^stillpoint-", "runtime/") + "/src/main/java");
    if (!Files.isDirectory(sources)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .map(file -> sources.relativize(file).toString())
          .filter(name -> name.endsWith(".java") && !name.endsWith("-info.java"))
          .allMatch(name -> bundle.contains(name.replace(".java", ".class")));
    }
  }

  /** Returns the name that the console's bundle gives to the script of an npm package. */
  private static String scriptOf(JsonNode library) {
    if (library.get("purl").asText().startsWith("pkg:npm/")) {
      return "web/npm." + library.get("name").asText() + ".js";
    }
    String name = library.get("group").asText() + "-" + library.get("name").asText();
    return name.replaceFirst("org\\.mvnpm(\\.at\\.|-)", "web/npm.") + ".js";
  }

  private static Set<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).collect(Collectors.toSet());
    }
  }

  private static void addDigests(String name, byte[] jar, Map<String, String> names)
      throws Exception {
    names.put(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(jar)), name);
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(jar))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().endsWith(".jar")) {
          addDigests(name + "!" + entry.getName(), zip.readAllBytes(), names);
        }
      }
    }
  }

  @Test
  void generatedProjectPassesInstallsAndUpdatesUnderLoad() throws Exception {
    Path project = folder.resolve("book-shelf");
    Path first = folder.resolve("first.jar");
    Path jar = project.resolve("target/book-shelf.jar");
    try (Workspace workspace = new Workspace()) {
      String maven = mavenWithEmptyLocalRepository(workspace);
      run(
          folder,
          maven
              + " org.apache.maven.plugins:maven-archetype-plugin:3.4.0:generate"
              + " -DarchetypeCatalog=internal -DarchetypeGroupId=io.stillpoint"
              + " -DarchetypeArtifactId=stillpoint-backend-archetype -DarchetypeVersion="
              + artifact("bom", ".pom").getParent().getFileName()
              + " -DgroupId=com.example -DartifactId=book-shelf -Dpackage=com.example.shelf");
      assertTrue(Files.exists(project.resolve(".gitignore")));
      assertTrue(run(project, maven + " verify").contains("com.example.shelf.BookshelfBundleIT"));
      assertFalse(Files.exists(folder.resolve("local/software/amazon")), "needs no AWS SDK");
      Files.copy(jar, first);
      run(project, "sed -i 's/PERMITS = 4/PERMITS = 8/' src/main/java/com/example/shelf/*.java");
      run(project, maven + " package -DskipTests");
    }
    installAndUpdate(first, jar);
  }

  private static String mavenWithEmptyLocalRepository(Workspace workspace) throws IOException {
    String cache = CACHE.formatted(workspace.linkThirdParties(folder.resolve("cache")).toUri());
    Path settings = folder.resolve("settings.xml");
    Files.writeString(settings, SETTINGS.formatted(repository.toUri(), cache));
    return "mvn -B -ntp -gs '%s' -Dmaven.repo.local='%s/local'".formatted(settings, folder);
  }

  /** The template keeps its tables in memory, so the table is elsewhere during the update. */
  private static void installAndUpdate(Path first, Path second) throws Exception {
    Path data = folder.resolve("data");
    // Replaces the checkout's script, which bash receives as $0, with the archive's.
    List<String> released = List.of("bash", "-c", "exec '" + home + "/bin/stillpoint' \"$@\"");
    try (ServerProcess server =
            ServerProcess.start(data, released, Map.of("STILLPOINT_CLASS_CACHE", "off"));
        TableWorkload load = TableWorkload.start(server.endpoint(), "Books", 4)) {
      Files.writeString(data.resolve("etc/com.example.shelf-one.cfg"), "instance=one");
      for (String change : List.of("install " + first, "update " + second + " --discard")) {
        load.awaitAcknowledged();
        server.command("backend:" + change);
        server.awaitServing("one");
        for (String move :
            List.of(
                "swap:start Books --to one --volatile", "swap:back Books", "swap:finish Books")) {
          server.command(move);
          server.command("swap:status Books --wait");
          load.awaitAcknowledged();
        }
      }
      assertTrue(server.command("instance:info one").contains("8 of 8"));
      load.stop();
      load.assertNoErrors();
      load.checkHistory();
    }
  }
}
