package io.stillpoint.mongodb.testing;

import java.util.concurrent.Semaphore;

/**
 * Makes the shared server fail commands of one database's instances until closed. The server has
 * only one such fail point, so concurrent users take turns.
 */
public final class FailPoint implements AutoCloseable {
  private static final Semaphore TURN = new Semaphore(1);

  /** Enables {@code failCommand}. The fault is JSON fields such as {@code errorCode: 43}. */
  public FailPoint(String database, String command, int times, String fault) {
    TURN.acquireUninterruptibly();
    MongoTestServer.admin(
        "{configureFailPoint: 'failCommand', mode: {times: %d}, data: {appName: 'stillpoint:%s', failCommands: ['%s'], %s}}"
            .formatted(times, database, command, fault));
  }

  @Override
  public void close() {
    try {
      MongoTestServer.admin("{configureFailPoint: 'failCommand', mode: 'off'}");
    } finally {
      TURN.release();
    }
  }
}
