package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.plugins.JarSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that take a jar. */
final class JarOptions {
  static final String LOCATIONS = "A jar file, mvn:GROUP/ARTIFACT/VERSION, or an HTTPS URL.";

  @Option(
      names = "--sha256",
      paramLabel = "DIGEST",
      description = "The jar's checksum. A URL needs one.")
  @Nullable String sha256;

  @Option(
      names = "--repository",
      paramLabel = "URL",
      description = "A Maven repository (default: as Maven would choose for the server's user).")
  List<String> repositories = new ArrayList<>();

  JarSource source(String location, Invoker invoker) {
    if (sha256 != null && !sha256.matches("\\p{XDigit}{64}")) {
      throw CommandException.usageError("--sha256 needs 64 hexadecimal digits.");
    }
    String resolved =
        JarSource.isDownload(location)
            ? location
            : Objects.requireNonNullElseGet(invoker.upload(), () -> invoker.resolve(location))
                .toString();
    return new JarSource(resolved, Objects.toString(sha256, ""), repositories);
  }

  /** Returns what it takes to install from a location. */
  static Set<Permission> requiredGrants(String location, Invoker invoker) {
    return JarSource.isDownload(location) || invoker.upload() != null
        ? Set.of(Permission.INSTALL_CODE)
        : Set.of(Permission.INSTALL_CODE, Permission.SERVER_SHELL);
  }
}
