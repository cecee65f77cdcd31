/**
 * The storage tests of the compatibility check, which a new version of a backend must pass before
 * it serves. Start with {@link io.stillpoint.engine.backend.probe.CompatibilityCheck}.
 */
package io.stillpoint.engine.backend.probe;
