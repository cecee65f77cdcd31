package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a pod's commands as processes, with this checkout in place of the image. Bubblewrap gives
 * them the pod's user, its volumes and a read-only root. They share the machine's network, and so
 * listen only on loopback.
 */
final class PodProcess implements AutoCloseable {
  private final Path folder;
  private final JsonNode spec;
  private final JsonNode container;
  private final HttpClient http;
  private Process process;

  PodProcess(Path folder, JsonNode spec, HttpClient http) {
    this.folder = folder;
    this.spec = spec;
    this.http = http;
    container = spec.at("/containers/0");
  }

  /** Fills the volumes from the objects below a namespace's API path, and starts the containers. */
  void start(Kubernetes kubernetes, String namespace) throws Exception {
    for (JsonNode volume : spec.get("volumes")) {
      Path target = volume(volume);
      if (volume.has("configMap")) {
        JsonNode files =
            kubernetes.get(namespace + "/configmaps/" + volume.at("/configMap/name").asText());
        for (var file : files.get("data").properties()) {
          Files.writeString(target.resolve(file.getKey()), file.getValue().asText());
        }
      } else if (volume.has("secret")) {
        JsonNode secret =
            kubernetes.get(namespace + "/secrets/" + volume.at("/secret/secretName").asText());
        writeSecret(secret.get("data"), volume.at("/secret/items"), target);
      }
    }
    for (JsonNode init : spec.get("initContainers")) {
      Programs.run(sandbox(init, commandOf(init)));
    }
    process =
        sandbox(container, commandOf(container))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile())
            .start();
  }

  private static void writeSecret(JsonNode data, JsonNode items, Path target) throws IOException {
    Map<String, String> paths = new HashMap<>();
    items.forEach(item -> paths.put(item.get("key").asText(), item.get("path").asText()));
    if (paths.isEmpty()) {
      data.fieldNames().forEachRemaining(key -> paths.put(key, key));
    }
    for (var path : paths.entrySet()) {
      Files.write(target.resolve(path.getValue()), data.get(path.getKey()).binaryValue());
    }
  }

  private Path volume(JsonNode named) throws IOException {
    return Files.createDirectories(folder.resolve(named.get("name").asText()));
  }

  private static List<String> commandOf(JsonNode container) {
    List<String> words = new ArrayList<>();
    container.get("command").forEach(word -> words.add(word.asText()));
    return words;
  }

  private ProcessBuilder sandbox(JsonNode of, List<String> command) throws IOException {
    String java = System.getProperty("java.home");
    List<String> words = new ArrayList<>(List.of(Kubernetes.program("bwrap"), "--unshare-user"));
    words.addAll(List.of("--uid", spec.at("/securityContext/runAsUser").asText()));
    words.addAll(List.of("--gid", spec.at("/securityContext/runAsGroup").asText()));
    words.addAll(List.of("--dev", "/dev", "--bind", "/proc", "/proc"));
    words.addAll(List.of("--ro-bind", System.getProperty("stillpoint.root"), "/opt/stillpoint"));
    try (Stream<Path> etc = Files.list(Path.of("/etc"))) {
      Stream.concat(
              Stream.of("/usr", "/bin", "/lib", "/lib64", java),
              etc.map(Path::toString).filter(path -> path.matches("/etc/(java.*|ssl|hosts)")))
          .forEach(path -> words.addAll(List.of("--ro-bind-try", path, path)));
    }
    for (JsonNode mount : of.get("volumeMounts")) {
      words.add(mount.path("readOnly").asBoolean() ? "--ro-bind" : "--bind");
      words.add(volume(mount).resolve(mount.path("subPath").asText()).toString());
      words.add(mount.get("mountPath").asText());
    }
    words.addAll(List.of("--remount-ro", "/"));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words);
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", "/opt/stillpoint/bin:/usr/bin:/bin");
    environment.put("JAVA_HOME", java);
    environment.put("STILLPOINT_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");
    for (JsonNode variable : of.path("env")) {
      // The server treats this spelling of the loopback address as any other address.
      environment.put(
          variable.get("name").asText(),
          variable.get("value").asText().replace("0.0.0.0", "::ffff:127.0.0.1"));
    }
    return builder;
  }

  /** Runs a command as {@code kubectl exec} would, and returns its output. */
  String exec(String... command) throws Exception {
    return Programs.run(sandbox(container, List.of(command)));
  }

  /** Returns the URL for the scheme, named port and path of a probe or of a scrape's endpoint. */
  URI url(JsonNode target) {
    for (JsonNode port : container.get("ports")) {
      if (port.get("name").equals(target.get("port"))) {
        return URI.create(
            "%s://127.0.0.1:%s%s"
                .formatted(
                    target.get("scheme").asText(),
                    port.get("containerPort"),
                    target.get("path").asText()));
      }
    }
    throw new AssertionError("the container has no port for " + target);
  }

  /** Waits until a probe, such as {@code readinessProbe}, gets a status. */
  void awaitProbe(String name, int status) throws Exception {
    JsonNode probe = container.get(name);
    HttpRequest request =
        HttpRequest.newBuilder(url(probe.get("httpGet")))
            .timeout(Duration.ofSeconds(probe.get("timeoutSeconds").asLong()))
            .build();
    Workloads.await(
        name + " gets " + status,
        () -> {
          assertFalse(process.waitFor(500, TimeUnit.MILLISECONDS), output());
          try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()
                == status;
          } catch (IOException e) {
            return false;
          }
        });
  }

  /** Sends SIGTERM, and returns the end of the grace period. */
  Deadline terminate() {
    process.children().forEach(ProcessHandle::destroy);
    return Deadline.after(Duration.ofSeconds(spec.get("terminationGracePeriodSeconds").asLong()));
  }

  boolean exitsBy(Deadline deadline) throws InterruptedException {
    return process.waitFor(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
  }

  String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  @Override
  public void close() {
    if (process != null) {
      Programs.kill(process);
    }
  }
}
