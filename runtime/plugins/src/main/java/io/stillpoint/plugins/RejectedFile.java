package io.stillpoint.plugins;

import java.util.Objects;

/**
 * A file in {@code deploy/} whose addition or removal the server could not apply.
 *
 * @param name the file name
 * @param reason the explanation for the operator
 * @param running for a removed file, the symbolic name of the bundle that is still running;
 *     otherwise empty
 */
public record RejectedFile(String name, String reason, String running) {
  public RejectedFile {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(reason, "reason");
    Objects.requireNonNull(running, "running");
  }
}
