package io.stillpoint.engine.admin;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.request.FeatureException;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.util.function.Supplier;

/** Converts the engine's failures to messages for the operator. */
public final class AdminErrors {
  private AdminErrors() {}

  /**
   * Runs a command and returns its result.
   *
   * @param statusCommand the shell command that shows whether the command took effect
   */
  public static <T> T translate(String statusCommand, Supplier<T> command) {
    try {
      return command.get();
    } catch (StaleRevisionException e) {
      throw new AdminException(
          "Something changed while the command ran. Check " + statusCommand + " and try again.");
    } catch (OutcomeUnknownException e) {
      throw new AdminException(
          "The command may or may not have taken effect; check "
              + statusCommand
              + ". Cause: "
              + e.getMessage());
    } catch (StorageException | ServiceException | FeatureException e) {
      throw new AdminException(Throwables.message(e));
    }
  }
}
