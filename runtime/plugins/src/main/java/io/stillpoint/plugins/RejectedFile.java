package io.stillpoint.plugins;

import java.util.Objects;

/**
 * A file in {@code deploy/} whose addition or removal the server could not apply.
 *
 * @param name the file name
 * @param reason the explanation for the operator
 */
public record RejectedFile(String name, String reason) {
  public RejectedFile {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(reason, "reason");
  }
}
