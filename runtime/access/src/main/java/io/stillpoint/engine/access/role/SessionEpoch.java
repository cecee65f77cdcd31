package io.stillpoint.engine.access.role;

/**
 * Summarizes the revocations of a role's sessions. A session is valid only in its own epoch.
 *
 * @param revocations their number, by which a server can tell that it has missed one
 */
public record SessionEpoch(int revocations, String digest) {}
