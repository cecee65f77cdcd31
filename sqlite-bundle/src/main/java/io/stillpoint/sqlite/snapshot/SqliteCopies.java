package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.Failures;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.database.NewFile;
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

/** Copies the database while it serves, as of one instant. */
public final class SqliteCopies implements OnlineCopy {
  private final String instance;
  private final Supplier<Database> current;
  private final Permits slots;

  /**
   * @param current the open database; throws TransientException while there is none
   */
  public SqliteCopies(String instance, Supplier<Database> current, Permits slots) {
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
      return NewFile.write(target, part -> copy(database, target, part, progress));
    } finally {
      slot.run();
    }
  }

  private void copy(Database database, Path target, Path part, LongConsumer progress)
      throws IOException {
    Thread copying = Thread.currentThread();
    LongReader reader = database.longReaders().copier();
    try {
      reader.run(
          "instance '" + instance + "'",
          connection -> {
            connection.whileRunning(
                () -> {
                  progress.accept(part.toFile().length());
                  // An end just before the statement did not interrupt it.
                  return reader.ended() == null && !copying.isInterrupted();
                });
            NewFile.copy(connection, part);
            return null;
          });
    } catch (InternalException e) {
      if (copying.isInterrupted()) {
        throw new InterruptedIOException("the copy of instance '" + instance + "' was interrupted");
      }
      if (e.getCause() instanceof SQLException cause
          && Failures.closesDatabase(cause)
          && !Failures.isDamage(cause)) {
        IOException refused = new FileSystemException(target.toString(), null, cause.getMessage());
        refused.initCause(cause);
        throw refused;
      }
      throw e;
    } finally {
      reader.end("the copy has ended");
    }
  }
}
