package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.interop.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Runs HAProxy with the production guide's configuration, for the servers "a" and "b". */
final class Haproxy implements AutoCloseable {
  enum Mode {
    TCP,
    HTTP
  }

  private final int tcpPort = ServerProcess.freePort();
  private final int httpPort = ServerProcess.freePort();
  private final Path log;
  private final Process process;

  /** The folder takes the place of {@code /etc/haproxy}. */
  Haproxy(Path folder, ServerProcess a, ServerProcess b) throws IOException {
    Path guide = Path.of(System.getProperty("stillpoint.root"), "docs/operating/production.md");
    String configuration =
        Pattern.compile("(?s)```haproxy\n(.*?)```")
            .matcher(Files.readString(guide))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1)
            .replace("/etc/haproxy", folder.toString())
            .replace("bind :8000", "bind 127.0.0.1:" + tcpPort)
            .replace("bind :8443", "bind 127.0.0.1:" + httpPort)
            .replace("10.0.0.1:8000", a.endpoint().getAuthority())
            .replace("10.0.0.2:8000", b.endpoint().getAuthority());
    Path file = Files.writeString(folder.resolve("haproxy.cfg"), configuration);
    log = folder.resolve("haproxy.log");
    process =
        new ProcessBuilder(
                Programs.require("haproxy", "haproxy").toString(), "-db", "-f", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  URI endpoint(Mode mode) {
    return URI.create("https://localhost:" + (mode == Mode.TCP ? tcpPort : httpPort));
  }

  /** Waits until a server's last check has passed, and it gets clients in both modes. */
  void awaitUp(String server) throws Exception {
    Workloads.await(server + " is up", () -> isUp("tcp/" + server) && isUp("http/" + server));
  }

  private boolean isUp(String server) throws IOException {
    String text = Files.readString(log);
    assertTrue(process.isAlive(), text);
    return text.lines()
        .filter(line -> line.contains("Health check for server stillpoint-" + server))
        .reduce((earlier, later) -> later)
        .filter(line -> line.contains("succeeded") && line.endsWith("UP."))
        .isPresent();
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    System.out.println(Files.readString(log));
  }
}
