package io.stillpoint.api.backend;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Copies an embedded database to a file without stopping it (LITE-5). This service is optional;
 * register it with the same properties as the instance's storage engine.
 */
@ProviderType
public interface OnlineCopy {
  /**
   * Writes a consistent copy of the whole database while writes continue. Holds a slot until it
   * returns. The target file appears complete and synced, or not at all. If the instance is
   * aborted, the call fails within one second.
   *
   * @param target a new file in an existing directory
   * @param progress periodically receives the number of bytes written, on any thread
   * @return the file size in bytes
   * @throws java.nio.file.FileAlreadyExistsException if the target exists
   * @throws IOException if the file cannot be written or the thread is interrupted
   * @throws io.stillpoint.api.error.LimitExceededException immediately, if no slot is free
   * @throws io.stillpoint.api.error.TransientException if the instance is unavailable
   * @throws io.stillpoint.api.error.SnapshotExpiredException if the instance stops during the copy
   */
  long copyTo(Path target, LongConsumer progress) throws IOException;
}
