package io.stillpoint.system.kill;

import com.sun.net.httpserver.HttpServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.launcher.shell.LocalServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.Pem;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.dynamics.BundleJar;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Servers on one PostgreSQL database, with admin listeners over TLS, and a Maven repository on
 * loopback.
 */
final class TestDeployment implements AutoCloseable {
  static final String SECRET = "a-password-of-the-servers";

  final String home = TestServer.createDatabase();
  final String vendorDatabase = TestServer.createDatabase();
  final List<ServerProcess> servers = new ArrayList<>();

  private final String homeBackup = TestServer.createDatabase();
  private final List<Integer> adminPorts = new ArrayList<>();
  private final Path folder;
  private final HttpServer repository;
  private final HttpClient probes;

  TestDeployment(Path folder) throws Exception {
    this.folder = folder;
    Pem identity = Pem.generate(folder, "localhost", "-1d", 365);
    probes = HttpClient.newBuilder().sslContext(identity.trustingContext()).build();
    writePrivate("tls.crt", identity.certificate());
    writePrivate("tls.key", identity.key());
    writePrivate("master.key", "m".repeat(64));
    writePrivate("password", SECRET);
    repository = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    repository.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Path file = folder.resolve(Path.of(exchange.getRequestURI().getPath()).getFileName());
            exchange.sendResponseHeaders(Files.exists(file) ? 200 : 404, 0);
            if (Files.exists(file)) {
              Files.copy(file, exchange.getResponseBody());
            }
          }
        });
    repository.start();
  }

  private void writePrivate(String name, String text) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve(name), text),
        PosixFilePermissions.fromString("rw-------"));
  }

  /**
   * Starts a server in a folder that has only the settings of its home instance and its listener.
   */
  ServerProcess join() throws Exception {
    return join(Map.of());
  }

  /** Like {@link #join()}, with additional environment variables. */
  ServerProcess join(Map<String, String> environment) throws Exception {
    adminPorts.add(ServerProcess.freePort());
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(home));
    files.put("stillpoint.cfg", ownSettings());
    files.put(
        "io.stillpoint.admin.cfg",
        List.of(
            "port=" + adminPorts.get(servers.size()),
            "tlsCertificate=" + folder.resolve("tls.crt"),
            "tlsKey=" + folder.resolve("tls.key")));
    servers.add(ServerProcess.start(data(servers.size()), files, environment));
    return servers.get(servers.size() - 1);
  }

  private List<String> ownSettings() {
    return List.of(
        "home=pg",
        "masterKey=file:" + folder.resolve("master.key"),
        "remote.acme=" + vendorAccess());
  }

  /** Replaces the additional lines of a server's {@code stillpoint.cfg}. */
  void configure(int server, String... lines) throws IOException {
    Files.write(
        data(server).resolve("etc/stillpoint.cfg"),
        Stream.concat(ownSettings().stream(), Stream.of(lines)).toList());
  }

  /** Returns the address and the secret that remote operators may use. */
  String vendorAccess() {
    return "port="
        + TestServer.port()
        + " sslMode=disable password=file:"
        + folder.resolve("password");
  }

  /** Copies the home's database while the servers are stopped. */
  void backUpHome() throws Exception {
    stopAndCopy(home, homeBackup);
    startServers();
  }

  void restoreHome() throws Exception {
    stopAndCopy(homeBackup, home);
    startServers();
  }

  /** Restores the home, leaves the servers stopped, and starts one with an empty data folder. */
  ServerProcess restoreHomeForNewServer() throws Exception {
    stopAndCopy(homeBackup, home);
    return join();
  }

  private void stopAndCopy(String from, String to) throws Exception {
    for (ServerProcess server : servers) {
      server.stop();
    }
    TestServer.copyDatabase(from, to);
  }

  private void startServers() throws Exception {
    for (ServerProcess server : servers) {
      server.start();
    }
  }

  Path data(int server) {
    return folder.resolve("server" + server);
  }

  String repository() {
    return "http://127.0.0.1:" + repository.getAddress().getPort() + "/";
  }

  /**
   * Writes a version of the vendor's bundle, also for the repository, and returns its relative
   * path.
   */
  String release(String version, int schema, String defect) throws Exception {
    String name = "acme-" + version + ".jar";
    byte[] jar = Files.readAllBytes(BundleJar.acme(folder.resolve(name), version, schema, defect));
    Files.writeString(
        folder.resolve(name + ".sha1"),
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(jar)));
    return "./" + name;
  }

  /**
   * Runs {@code bin/stillpoint} against a server's admin listener. Returns the exit status on a
   * line, and the output.
   */
  String remote(int server, String token, String line) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("stillpoint.root"), "bin/stillpoint").toString());
    builder.command().addAll(List.of("--url", "https://localhost:" + adminPorts.get(server), line));
    builder
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "STILLPOINT_TOKEN",
                token,
                "STILLPOINT_CA_FILE",
                folder.resolve("tls.crt").toString()));
    Process client = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return client.waitFor() + "\n" + output;
  }

  /** Like {@link #remote}, through the server's socket and without a process. */
  String local(int server, String line) {
    return ServerProcess.exec(new LocalServer(data(server), folder.toString()), line);
  }

  /** Returns whether a server passes the probe {@code live} or {@code ready}. */
  boolean passes(int server, String probe) throws Exception {
    URI url = URI.create("https://localhost:" + adminPorts.get(server) + "/health/" + probe);
    HttpRequest request = HttpRequest.newBuilder(url).timeout(Workloads.TIMEOUT).build();
    return probes.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
  }

  String newOperator(String arguments) throws Exception {
    return AdminClient.parse(servers.get(0).command("operator:create --json " + arguments))
        .get("token")
        .asText();
  }

  /** Returns the versions of the vendor's bundle that the servers run. */
  Set<String> versions() throws Exception {
    Set<String> versions = new TreeSet<>();
    for (ServerProcess server : servers) {
      versions.add(
          Pattern.compile("SERVING.* com\\.acme (\\S+)")
              .matcher(server.command("backend:list"))
              .results()
              .map(match -> match.group(1))
              .findAny()
              .orElse("none"));
    }
    return versions;
  }

  /** Returns whether the saved state in a backup store contains a text. */
  static boolean isSaved(Path store, String text) throws IOException {
    try (DirectoryStream<Path> states =
        Files.newDirectoryStream(store.resolve("deployments"), "*.json")) {
      for (Path state : states) {
        if (Files.readString(state).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Returns a server's audit trail. */
  String audit(int server) throws IOException {
    return Files.readString(data(server).resolve("log/audit.log"));
  }

  @Override
  public void close() {
    servers.forEach(ServerProcess::close);
    repository.stop(0);
    TestServer.dropDatabase(home);
    TestServer.dropDatabase(homeBackup);
    TestServer.dropDatabase(vendorDatabase);
  }
}
