package io.stillpoint.plugins.config;

/** What has become of a change. */
sealed interface Outcome {
  /** The server runs what is defined. */
  record Applied() implements Outcome {}

  /** The new settings are being tried. */
  record Pending() implements Outcome {}

  /** The engine does not let the server open the instance yet, and reports that itself. */
  record Deferred() implements Outcome {}

  /**
   * The change is not in effect.
   *
   * @param definition where the operator should look
   */
  record Refused(Definition definition, String reason) implements Outcome {}
}
