package io.stillpoint.launcher.error;

/**
 * The exit statuses of {@code bin/stillpoint} (OPS-2). {@code exec} also passes on the status of
 * the shell command. Keep docs/operating/README.md in sync.
 */
public enum ExitStatus {
  OK(0, "success, including a requested shutdown"),
  FAILED(1, "the server or the command failed"),
  USAGE(2, "invalid command line, or no suitable Java"),
  NO_SERVER(3, "no server is running on the data folder"),
  ALREADY_RUNNING(4, "another server is running on the data folder"),
  ENDPOINT(5, "the endpoint cannot listen, for example because the port is in use"),
  STORAGE(6, "the data folder is unusable, or the home instance is not serving");

  private final int code;
  private final String description;

  ExitStatus(int code, String description) {
    this.code = code;
    this.description = description;
  }

  public int code() {
    return code;
  }

  public String description() {
    return description;
  }
}
