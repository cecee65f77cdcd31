package io.stillpoint.engine.backend.probe;

/**
 * One test of the compatibility check.
 *
 * @param name completes "the test of"
 * @param body blocks, and throws if the test does not pass. It must be safe to repeat
 */
public record Probe(String name, Runnable body) {}
