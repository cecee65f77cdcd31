package io.stillpoint.mongodb.testing;

import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Makes the shared server fail commands of one database's instances until closed. The server has
 * only one such fail point, so concurrent users take turns.
 */
public final class FailPoint implements AutoCloseable {
  private static final Semaphore TURN = new Semaphore(1);

  private final Consumer<String> admin;

  /**
   * Enables {@code failCommand}. The fault is JSON fields such as {@code errorCode: 43}.
   *
   * @param admin runs a command on the servers that are to fail
   */
  public FailPoint(
      Consumer<String> admin, String database, String command, int times, String fault) {
    this.admin = admin;
    TURN.acquireUninterruptibly();
    admin.accept(
        "{configureFailPoint: 'failCommand', mode: {times: %d}, data: {appName: 'stillpoint:%s', failCommands: ['%s'], %s}}"
            .formatted(times, database, command, fault));
  }

  @Override
  public void close() {
    try {
      admin.accept("{configureFailPoint: 'failCommand', mode: 'off'}");
    } finally {
      TURN.release();
    }
  }
}
