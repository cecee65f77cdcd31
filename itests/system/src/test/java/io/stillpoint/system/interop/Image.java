package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Builds and runs the container image with Buildah, which needs root but no engine or registry. Its
 * containers share this machine's network. The base image and the layers are kept between runs.
 */
final class Image {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));
  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache/stillpoint/containers");
  private static final String BUILDAH = "buildah --root " + CACHE + " --runroot " + CACHE + "/run";

  /** Tagging the first stage protects it from the pruning of earlier builds. */
  private static final String BUILD =
      """
      base=docker.io/library/debian:trixie-slim
      if ! $buildah inspect --type image $base >/dev/null; then
        debootstrap --variant=minbase trixie rootfs
        container=$($buildah from scratch)
        $buildah add $container rootfs /
        $buildah config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin $container
        $buildah commit --rm $container $base
        rm -rf rootfs
      fi
      mkdir context
      tar -xzf "$root"/runtime/launcher/target/stillpoint-*.tar.gz -C context --strip-components=1
      $buildah build --pull-never --layers --target java -t stillpoint-java context
      $buildah build --pull-never --layers -t stillpoint context
      $buildah rm --all
      $buildah rmi --prune
      """;

  private final Path folder;

  /** Builds the image from the distribution archive, using a folder for temporary files. */
  Image(Path folder) throws Exception {
    Programs.require("buildah", "buildah");
    Programs.require("debootstrap", "debootstrap");
    this.folder = folder;
    shell(BUILD);
  }

  /**
   * Builds a second image from the checkout, runs its {@code --version}, and returns all output.
   */
  String buildFromCheckout() throws Exception {
    return shell(
        """
        $buildah build --pull-never --layers -v ~/.m2/repository:/root/.m2/repository -t checkout "$root"
        container=$($buildah from --pull-never checkout)
        trap '$buildah rm $container >/dev/null' EXIT
        $buildah run $container stillpoint --version
        """);
  }

  /** Returns the image's settings, such as {@code Env} and {@code Healthcheck}. */
  JsonNode config() throws Exception {
    return new ObjectMapper()
        .readTree(shell("$buildah inspect --type image stillpoint"))
        .at("/Docker/config");
  }

  /** Starts a command in a new container, with options of {@code buildah run}. */
  Process start(Path output, List<String> options, String... command) throws IOException {
    List<String> arguments = new ArrayList<>(options);
    arguments.add("--");
    arguments.addAll(List.of(command));
    return bash(
        """
        container=$($buildah from --pull-never stillpoint)
        trap '$buildah rm $container >/dev/null' EXIT
        # Buildah 1.28 may prefer the image's volume to the one in the options.
        $buildah config --volume /var/lib/stillpoint- $container
        while [ "$1" != -- ]; do options+=("$1"); shift; done
        $buildah run "${options[@]}" $container "$@"
        """,
        arguments,
        output);
  }

  /** Runs a command in a new container, and fails unless it succeeds. */
  void run(List<String> options, String... command) throws Exception {
    Path output = Files.createTempFile(folder, "output", null);
    await(start(output, options, command), output);
  }

  /** Runs a script outside the containers, and returns its output. */
  String shell(String script) throws Exception {
    Path output = Files.createTempFile(folder, "output", null);
    return await(bash(script, List.of(), output), output);
  }

  private Process bash(String script, List<String> arguments, Path output) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", "-ec", script, "bash"));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("root", ROOT.toString());
    builder.environment().put("buildah", BUILDAH);
    builder.environment().put("BUILDAH_ISOLATION", "chroot");
    // The OCI format has no health checks.
    builder.environment().put("BUILDAH_FORMAT", "docker");
    return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** Waits for a process to succeed, and returns its output. */
  static String await(Process process, Path output) throws Exception {
    try {
      boolean succeeded = process.waitFor(20, TimeUnit.MINUTES) && process.exitValue() == 0;
      String text = Files.readString(output);
      assertTrue(succeeded, () -> text.substring(Math.max(0, text.length() - 4_000)));
      return text;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
  }
}
