/**
 * Keeps what all servers run in the metadata store, and rolls changes through them. See
 * docs/internals/deployment.md.
 */
package io.stillpoint.engine.rollouts;
