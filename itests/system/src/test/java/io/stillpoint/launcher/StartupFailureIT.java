package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.launcher.testing.FakeBundle;
import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.ModifiedSqliteJar;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each startup failure produces one error line and the documented exit status. */
@Tag("OPS-2")
class StartupFailureIT {
  @TempDir Path folder;

  private Installation stillpoint;

  @BeforeEach
  void install() throws Exception {
    stillpoint = Installation.in(folder);
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  private void assertStartFails(int status, String message, String... args) throws Exception {
    assertStartFails(stillpoint.start(args), status, message);
  }

  private static void assertStartFails(StillpointProcess process, int status, String message)
      throws Exception {
    assertEquals(status, process.awaitExit(), process::transcript);
    assertEquals(List.of(), process.out(), "standard output");
    assertEquals(1, process.err().size(), process::transcript);
    String line = process.err().get(0);
    assertTrue(line.startsWith("stillpoint: "), line);
    assertTrue(line.contains(message), () -> line + "\ndoes not contain\n" + message);
  }

  @Test
  void rejectsSecondServerEvenThroughSymlink() throws Exception {
    StillpointProcess first = stillpoint.serve("--data", "d");
    Files.createSymbolicLink(folder.resolve("link"), folder.resolve("d"));

    String message =
        " (process " + first.process().pid() + "). Stop it first (stillpoint stop --data ";
    assertStartFails(4, "another server runs on d" + message + "d)", "--data", "d");
    assertStartFails(
        4, "another server runs on link" + message + "link)", "start", "--data", "link");

    assertEquals(0, stillpoint.start("exec", "help", "--data", "d").awaitExit(), "unharmed");
  }

  /** Without the check, startup would keep waiting for a bundle that could not be unpacked. */
  @Test
  @Tag("OPS-9")
  void reportsFullDisk() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount a small disk");
    Path disk = Files.createDirectory(folder.toRealPath().resolve("disk"));
    for (String size : List.of("32k", "1m")) {
      String mount = "mount -t tmpfs -o mode=0700,size=" + size + " none " + disk;
      StillpointProcess process =
          stillpoint.startAs(
              List.of("unshare", "-m", "sh", "-c", mount + " && exec \"$@\"", "sh"),
              "--data",
              "disk");
      assertStartFails(process, 6, "the disk of " + disk);
      assertTrue(process.err().get(0).contains(" is full: 0 MB are free, and startup needs "));
    }
  }

  @Test
  void reportsFailedHomeInstance() throws Exception {
    stillpoint.bundle(
        "home",
        Map.of(
            FakeBundle.HOME,
            "stillpoint.instance=local;stillpoint.status=FAILED;stillpoint.status.reason="
                + "d/data/local.db is not a database."));

    assertStartFails(
        6,
        "the home instance 'local' has failed: d/data/local.db is not a database. Log: "
            + folder.toRealPath().resolve("d/log/stillpoint.log"),
        "--data",
        "d");
    // The same error on a second attempt shows that the lock was released.
    assertStartFails(6, "the home instance 'local' has failed", "--data", "d");
  }

  @Test
  void exitsAtOnceIfNoBackendCanProvideHome() throws Exception {
    Path etc = Files.createDirectories(folder.resolve("d/etc"));
    Files.writeString(etc.resolve("stillpoint.cfg"), "home=main");
    Files.writeString(etc.resolve("io.stillpoint.postgress-main.cfg"), "instance=main");

    assertStartFails(6, "'main' is not defined for any installed backend", "--data", "d");
  }

  @Test
  void exitsAfterRequestedTimeLimit() throws Exception {
    stillpoint.bundle(
        "home", Map.of(FakeBundle.HOME, "stillpoint.instance=local;stillpoint.status=CONNECTING"));

    StillpointProcess server = stillpoint.start("--data", "d", "--start-timeout", "1");

    // The status depends on how far the start got.
    assertNotEquals(0, server.awaitExit(), server::transcript);
    server.awaitError("stillpoint: not ready after 1 s: waiting for ");
  }

  @Test
  void reportsFailedEndpoint() throws Exception {
    stillpoint.bundle(
        "endpoint",
        Map.of(
            FakeBundle.ENDPOINT,
            "stillpoint.http.status=FAILED;stillpoint.http.reason=port 8000 is in use"));

    assertStartFails(5, "the endpoint cannot listen: port 8000 is in use. Log: ", "--data", "d");
  }

  @Test
  @Tag("OPS-7")
  void reportsBusyAdminPortAndLogsAsJson() throws Exception {
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertStartFails(
          5,
          "Choose another with --admin-host or --admin-port.",
          "--data",
          "d",
          "--log-format",
          "json",
          "--admin-port",
          Integer.toString(busy.getLocalPort()));
    }
    List<String> log = Files.readAllLines(folder.resolve("d/log/stillpoint.log"));
    assertTrue(
        !log.isEmpty() && log.stream().allMatch(line -> line.startsWith("{\"timestamp\":")),
        log::toString);
  }

  @Test
  void reportsFailingActivator() throws Exception {
    stillpoint.bundle("broken", Map.of(FakeBundle.THROWS, "no luck"));

    assertStartFails(1, "the bundle fake-broken failed to start: no luck.", "--data", "d");
  }

  @Test
  void reportsMissingPackage() throws Exception {
    stillpoint.bundle("broken", Map.of("Import-Package", "org.osgi.framework,no.such"));

    assertStartFails(1, "the bundle fake-broken failed to start: ", "--data", "d");
    assertTrue(
        Files.readString(folder.resolve("d/log/stillpoint.log")).contains("no.such"),
        "the log names the package");
  }

  @Test
  void reportsInvalidBundle() throws Exception {
    stillpoint.bundle("broken", Map.of("Bundle-Version", "one"));

    assertStartFails(1, "fake-broken.jar cannot be installed: ", "--data", "d");
  }

  @Test
  void rejectsFileAsDataFolder() throws Exception {
    Files.writeString(folder.resolve("f"), "");

    assertStartFails(6, "the data folder f cannot be used: it is not a folder.", "--data", "f");
    assertStartFails(6, "the data folder f/d cannot be used: ", "--data", "f/d");
  }

  @Test
  void rejectsDataFolderThatWouldBeExpanded() throws Exception {
    assertStartFails(6, "a${x}b cannot be used: its path contains ${", "--data", "a${x}b");
  }

  @Test
  void rejectsUnwritableFolder() throws Exception {
    Path locked = Files.createDirectory(folder.resolve("locked"));
    boolean isRoot = "root".equals(System.getProperty("user.name"));
    if (isRoot) {
      // The user nobody could not read the coverage agent.
      stillpoint.environment("STILLPOINT_JAVA_OPTS", "");
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("r-xr-xr-x"));

    String[] args = {"--data", "locked/d"};
    assertStartFails(
        isRoot ? stillpoint.startAsNobody(args) : stillpoint.start(args),
        6,
        "the data folder locked/d cannot be used: no permission to write locked/d.");
  }

  @Test
  void rejectsPathsWritableByOthers() throws Exception {
    stillpoint.serve("--data", "d");
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
    Path data = folder.toRealPath().resolve("d");
    Files.writeString(data.resolve("deploy/a.jar"), "");
    for (String open : List.of("etc", "deploy")) {
      Files.setAttribute(data.resolve(open), "unix:mode", 0755);
    }

    for (String shared : List.of("", "etc", "deploy", "etc/stillpoint.cfg", "deploy/a.jar")) {
      Path path = data.resolve(shared);
      var mode = Files.getPosixFilePermissions(path);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwx---"));
      assertStartFails(
          6,
          data.resolve(shared)
              + " is writable by other users (mode 770), who could make this server run their code."
              + " Run: chmod go-w ",
          "--data",
          "d");
      Files.setPosixFilePermissions(path, mode);
    }
  }

  @Test
  void rejectsFilesOwnedByOthers() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can give files away");
    stillpoint.serve("--data", "d");
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
    Files.setAttribute(folder.resolve("d/etc/stillpoint.cfg"), "unix:uid", 65534);

    assertStartFails(6, "etc/stillpoint.cfg belongs to another user (uid 65534)", "--data", "d");
  }

  @Test
  @Tag("RT-7")
  void rejectsDeployedJarForOtherContract() throws Exception {
    Path deploy = Files.createDirectories(folder.toRealPath().resolve("d/deploy"));
    ModifiedSqliteJar.write(
        deploy.resolve("sqlite.jar"),
        Map.of(
            "Bundle-Version",
            "0.1.0",
            "Import-Package",
            "io.stillpoint.api.storage;version=\"[0.1,0.2)\""));

    assertStartFails(
        1,
        "io.stillpoint.sqlite 0.1.0 cannot run in this server. It was built for storage"
            + " contract 0.1, but this server implements 1.2; install a bundle built for 1.2."
            + " The server cannot start while the jar is in "
            + deploy,
        "--data",
        "d");
  }

  /** The process must exit rather than keep running without its lock. */
  @Test
  void reportsUnreadableConfiguration() throws Exception {
    stillpoint.serve("--data", "d");
    assertEquals(0, stillpoint.start("stop", "--data", "d").awaitExit());
    Path file = folder.toRealPath().resolve("d/etc/stillpoint.cfg");
    Files.writeString(file, "home=\\users");

    assertStartFails(6, file + " cannot be read: Malformed \\uxxxx encoding. Log: ", "--data", "d");
  }

  @Test
  void rejectsInvalidCommandLine() throws Exception {
    assertStartFails(
        2,
        "Unknown option: '--prot'. Did you mean --port? See --help for usage.",
        "--prot",
        "8000");
    assertStartFails(2, "--in-memory and --data cannot be combined.", "--in-memory", "--data", "d");
  }

  @Test
  void reportsIncompleteDistribution() throws Exception {
    stillpoint.environment(
        "STILLPOINT_JAVA_OPTS", "-Dstillpoint.home=" + Files.createDirectory(folder.resolve("e")));

    assertStartFails(1, "the distribution is incomplete: ", "--data", "d");
  }
}
