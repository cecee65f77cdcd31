package io.stillpoint.system.faulty;

/**
 * A thread that outlives its bundle. The server attributes threads to bundles by their unique
 * classes, so only the leaking bundle contains this class.
 */
final class LeakedThread extends Thread {
  LeakedThread() {
    super("faulty-thread");
  }

  @Override
  public void run() {
    FaultyBackend.blockUntilReleased();
  }
}
