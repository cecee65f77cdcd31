package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.sqlite.database.CopyFile;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.database.SqliteErrors;
import io.stillpoint.support.concurrent.Permits;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Writes a consistent copy of the database file while the instance keeps serving. */
public final class SqliteOnlineCopy implements OnlineCopy {
  private final String instance;
  private final Supplier<Database> current;
  private final Permits slots;

  /**
   * Creates the service.
   *
   * @param current returns the open database, or throws TransientException if there is none
   */
  public SqliteOnlineCopy(String instance, Supplier<Database> current, Permits slots) {
    this.instance = instance;
    this.current = current;
    this.slots = slots;
  }

  @Override
  public long copyTo(Path target, LongConsumer progress) throws IOException {
    if (Files.exists(target)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    Database database = current.get();
    Runnable slot = slots.take(Permits.Kind.COPY);
    try {
      return CopyFile.write(target, temporary -> copy(database, target, temporary, progress));
    } finally {
      slot.run();
    }
  }

  private void copy(Database database, Path target, Path temporary, LongConsumer progress)
      throws IOException {
    Thread caller = Thread.currentThread();
    LongReader reader = database.longReaders().openForCopy();
    try {
      reader.runVoid(
          "instance '" + instance + "'",
          connection -> {
            connection.setProgressHandler(() -> {
              progress.accept(temporary.toFile().length());
              // Check the reader too: an interrupt sent just before the statement started is
              // lost.
              return reader.endReason() == null && !caller.isInterrupted();
            });
            CopyFile.vacuumInto(connection, temporary);
          });
    } catch (InternalException e) {
      if (caller.isInterrupted()) {
        throw new InterruptedIOException("the copy of instance '" + instance + "' was interrupted");
      }
      if (e.getCause() instanceof SQLException cause
          && SqliteErrors.isFatal(cause)
          && !SqliteErrors.isCorruption(cause)) {
        IOException failure = new FileSystemException(target.toString(), null, cause.getMessage());
        failure.initCause(cause);
        throw failure;
      }
      throw e;
    } finally {
      reader.end("the copy has ended");
    }
  }
}
