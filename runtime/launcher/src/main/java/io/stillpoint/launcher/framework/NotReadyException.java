package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;

/**
 * Thrown when startup times out. The message names the missing component; the cause is usually in
 * the log.
 */
public final class NotReadyException extends LaunchException {
  private static final long serialVersionUID = 1L;

  NotReadyException(ExitStatus status, String message) {
    super(status, message);
  }
}
