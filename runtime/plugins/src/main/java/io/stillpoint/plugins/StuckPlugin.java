package io.stillpoint.plugins;

/**
 * A bundle whose code does not return from a start or stop.
 *
 * @param description the cause and the remedy, for the operator
 * @param restartChangesVersion whether the server's next start would load another version, or none
 */
public record StuckPlugin(String description, boolean restartChangesVersion) {}
