package io.stillpoint.api.backend;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Copies an embedded database to a file or a folder without stopping it (LITE-5). This service is
 * optional; register it with the same properties as the instance's storage engine.
 */
@ConsumerType
public interface OnlineCopy {
  /**
   * Writes a consistent copy of the whole database while writes continue. Holds a slot until it
   * returns. If the instance is aborted, the call fails within one second.
   *
   * <p>The target appears complete and synced, or not at all. Write it as {@code TARGET.UUID.part},
   * with a random UUID, and then rename it; the server deletes a file or folder of that name after
   * a crash.
   *
   * @param target the new file or folder, as the backend prefers, in an existing directory
   * @param progress periodically receives the number of bytes written, on any thread
   * @return the total size of the files in bytes
   * @throws java.nio.file.FileAlreadyExistsException if the target exists
   * @throws IOException if the target cannot be written or the thread is interrupted
   * @throws io.stillpoint.api.error.LimitExceededException immediately, if no slot is free
   * @throws io.stillpoint.api.error.TransientException if the instance is unavailable
   * @throws io.stillpoint.api.error.SnapshotExpiredException if the instance stops during the copy
   */
  long copyTo(Path target, LongConsumer progress) throws IOException;
}
