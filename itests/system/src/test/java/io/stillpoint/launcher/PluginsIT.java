package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.ModifiedSqliteJar;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests bundle changes in the built server and their effect on the next start. */
@Tag("RT-3")
@Tag("RT-8")
class PluginsIT {
  private static final String SQLITE = "io.stillpoint.sqlite";

  @TempDir Path folder;

  private Installation stillpoint;
  private Path jar;

  @BeforeEach
  void install() throws Exception {
    stillpoint = Installation.built(folder);
    jar = ModifiedSqliteJar.write(folder.toRealPath().resolve("sqlite-9.0.7.jar"), "9.0.7");
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  /** Runs commands in one session and checks the last exit status. */
  private StillpointProcess shell(int status, String... lines) throws Exception {
    StillpointProcess shell = stillpoint.start("shell", "--data", "d");
    try (OutputStream in = shell.process().getOutputStream()) {
      in.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(status, shell.awaitExit(), shell::transcript);
    return shell;
  }

  private static void assertShows(StillpointProcess shell, String pattern) {
    assertTrue(shell.out().stream().anyMatch(line -> line.matches(pattern)), shell::transcript);
  }

  private void serve() throws Exception {
    stillpoint.serve("--data", "d", "--port", "0");
  }

  private void stop() throws Exception {
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
  }

  @Test
  void keepsUpdateAcrossRestart() throws Exception {
    serve();
    StillpointProcess updated = shell(0, "backend:update " + jar, "instance:info local");
    assertShows(updated, "Updated io\\.stillpoint\\.sqlite .* to 9\\.0\\.7\\. Serving: local\\.");
    assertShows(updated, "Bundle: +io\\.stillpoint\\.sqlite 9\\.0\\.7");
    StillpointProcess again = shell(1, "backend:update sqlite");
    assertEquals(
        SQLITE + " 9.0.7 is already installed with identical content. Nothing was changed.",
        again.err().get(0));
    assertTrue(
        Files.readString(folder.resolve("d/log/audit.log"))
            .contains(
                "'user':'%s','action':'backend:update','resource':'%s','result':'done'"
                    .replace('\'', '"')
                    .formatted(System.getProperty("user.name"), jar)));
    stop();
    serve();
    assertShows(shell(0, "instance:info local"), "Bundle: +io\\.stillpoint\\.sqlite 9\\.0\\.7");
  }

  @Test
  @Tag("VEND-1")
  @Tag("slow")
  void reportsFailedActivationUntilUpdateFixesIt() throws Exception {
    Path withoutLibraries = jar.resolveSibling("broken.jar");
    // The dynamic import keeps verification from noticing the missing libraries.
    ModifiedSqliteJar.write(
        withoutLibraries,
        Map.of(
            "Bundle-Version", "9.0.6", "Bundle-ClassPath", ".", "DynamicImport-Package", "none"));
    serve();
    String cause = ".* failed: java\\.lang\\.ClassNotFoundException: .* Embed the jar .*";
    shell(0, "backend:stop sqlite --yes", "backend:update --local " + withoutLibraries);
    shell(1, "backend:start sqlite");
    assertShows(shell(0, "instance:diag local"), cause);
    assertShows(shell(0, "backend:update --local " + jar), "Updated .* Serving: local\\.");
  }

  @Test
  void acceptsOnlyPinnedJars() throws Exception {
    serve();
    Path settings = folder.resolve("d/etc/stillpoint.cfg");
    Files.writeString(settings, "\ntrust=pinned\n", StandardOpenOption.APPEND);
    String sha256 =
        HexFormat.of()
            .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar)));
    String rejection = shell(1, "backend:update " + jar).err().get(0);
    assertTrue(
        rejection.startsWith(
                jar + " (" + SQLITE + " 9.0.7) is not among the jars that etc/stillpoint.cfg lists")
            && rejection.contains("its SHA-256 is " + sha256),
        rejection);
    Path unlisted = Files.copy(jar, folder.resolve("d/deploy/unlisted.jar"));
    StillpointProcess dropped =
        stillpoint.awaitShown("d", "instance:quarantine", unlisted.getFileName().toString());
    assertTrue(dropped.transcript().contains("is not among the jars"), dropped::transcript);
    assertShows(
        shell(0, "instance:info local"), "Bundle: +io\\.stillpoint\\.sqlite (?!9\\.0\\.7).*");
    Files.delete(unlisted);
    Files.writeString(settings, "trust.sha256=" + sha256 + "\n", StandardOpenOption.APPEND);
    shell(0, "backend:update " + jar);
    stop();

    Path deployed = folder.resolve("d/deploy/" + SQLITE + ".jar");
    ModifiedSqliteJar.write(deployed, "9.0.8");
    StillpointProcess changed = stillpoint.start("--data", "d", "--port", "0");
    assertEquals(1, changed.awaitExit(), changed::transcript);
    assertTrue(
        changed.err().get(0).contains(deployed + " (" + SQLITE + " 9.0.8) is not among")
            && changed.err().get(0).contains("the jar was changed")
            && changed.err().get(0).contains("The server cannot start while the jar is in"),
        changed::transcript);
  }

  @Test
  @Tag("OPS-24")
  void startsWithAPinIfTheHomesBackendHasTwoOwners() throws Exception {
    Path deploy = Files.createDirectories(folder.resolve("d/deploy"));
    Files.copy(jar, deploy.resolve("a.jar"));
    Files.copy(jar, deploy.resolve("b.jar"));
    StillpointProcess refused = stillpoint.start("--data", "d", "--port", "0");
    assertNotEquals(0, refused.awaitExit(), refused::transcript);
    assertTrue(
        refused.transcript().matches("(?s).*deploy/a.jar and deploy/b.jar.*--pin JAR.*"),
        refused::transcript);

    stillpoint.serve("--data", "d", "--port", "0", "--pin", jar.toString());
    assertShows(shell(0, "backend:list --plugins"), "sqlite .* 9.0.7 +pin .*");
  }

  @Test
  @Tag("OPS-24")
  @Tag("slow")
  void rebuildsADamagedListOfPlugins() throws Exception {
    serve();
    shell(0, "backend:update " + jar);
    stop();
    Files.writeString(folder.resolve("d/data/plugins/index"), "damaged");
    stillpoint.serve("--data", "d", "--port", "0", "--pin", jar.toString());
    assertShows(
        shell(0, "backend:update sqlite --unpin", "backend:list --plugins"),
        "sqlite .* 9.0.7 +deployment.*");
  }

  /** Simulates upgrading the distribution while the server is running. */
  @Test
  @Tag("slow")
  void updatesShippedJarInPlace() throws Exception {
    stillpoint = Installation.copied(folder);
    Path shippedJar =
        folder.toRealPath().resolve("installation/bundles/2-storage/stillpoint-sqlite.jar");
    serve();
    ModifiedSqliteJar.write(
        shippedJar,
        Map.of("Bundle-Version", "9.0.6", "Bundle-Activator", "io.stillpoint.sqlite.Settings"));
    String broken = shell(1, "backend:update sqlite").err().get(0);
    assertTrue(
        broken.startsWith(SQLITE + " 9.0.6 was rejected. The new bundle failed to start")
            && broken.endsWith(
                " is serving again. The next server start would still load the new jar."),
        broken);
    for (String version : List.of("9.0.7", "9.0.8")) {
      ModifiedSqliteJar.write(shippedJar, version);
      StillpointProcess updated = shell(0, "backend:update sqlite", "instance:info local");
      assertShows(updated, "Bundle: +io\\.stillpoint\\.sqlite " + version.replace(".", "\\."));
      assertFalse(Files.exists(folder.resolve("d/deploy/" + SQLITE + ".jar")));
    }
  }
}
