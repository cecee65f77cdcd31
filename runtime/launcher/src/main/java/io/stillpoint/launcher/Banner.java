package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.support.config.Platform;
import java.nio.file.Path;
import java.util.Optional;

/** Builds the startup message: the endpoint, the file locations and example commands. */
final class Banner {
  private Banner() {}

  /** Returns the product name and version. */
  static String title() {
    String version = Banner.class.getPackage().getImplementationVersion();
    return "Stillpoint " + (version == null ? "unpackaged" : version);
  }

  static String text(
      String address, Optional<String> adminAddress, DataFolder folder, Path log, String program) {
    // Use absolute paths, so that the commands work from any directory.
    String command = quoted(absoluteProgram(program));
    String data = " --data " + quoted(folder.root().toString());
    String note =
        folder.isTemporary() ? " (temporary; in-memory tables are lost when the server stops)" : "";

    boolean signed = DataFolder.hasSeenKeys(folder.root());
    return String.join(
        "\n",
        title() + " serves DynamoDB requests.",
        "",
        "  endpoint  " + address,
        "  console   "
            + adminAddress
                .map(url -> url + " (also /metrics and /health/ready)")
                .orElse("not running"),
        "  data      " + folder.root() + note,
        "  log       " + log,
        "  shell     " + command + " shell" + data,
        "  stop      Ctrl-C, or " + command + " stop" + data,
        "",
        signed
            ? "Try it from another terminal, with one of your access keys:"
            : "Try it from another terminal:",
        "",
        (signed || !Platform.isPosix()
                ? "  "
                : "  AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local ")
            + "aws dynamodb list-tables"
            + " --region us-east-1 --endpoint-url "
            + address,
        "");
  }

  /**
   * Returns the sign-in link of {@code --dev}. A browser does not send its fragment to any server.
   */
  static String forDevelopment(String console, String token) {
    return """
    Browse and edit the items:

      %s/#sign-in=%s
    """
        .formatted(console, token);
  }

  /** Returns the warning for {@code --no-auth}. */
  static String withoutAuthentication(String address) {
    return """
    ********************************************************************************
    *  WARNING: AUTHENTICATION IS OFF (--no-auth)
    *  Anyone who can reach %s can read, change and delete every table.
    *  Use this server only for tests and development.
    ********************************************************************************
    """
        .formatted(address);
  }

  /** Makes a program path absolute. A bare name is left for the PATH lookup. */
  private static String absoluteProgram(String program) {
    return program.contains("/")
        ? Path.of(program).toAbsolutePath().normalize().toString()
        : program;
  }

  static String quoted(String text) {
    if (!Platform.isPosix()) {
      return text.matches("[\\w:.~\\\\-]+") ? text : '"' + text + '"';
    }
    return text.matches("[\\w@%+=:,./~-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
