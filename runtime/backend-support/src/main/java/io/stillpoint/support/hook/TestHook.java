package io.stillpoint.support.hook;

/**
 * Marks an interface through which a test pauses, observes or fails the steps of one instance
 * (SNAP-9). The instance receives the hook when it is constructed.
 *
 * <p>Every method has a default, which is the production behavior, and only tests override one. A
 * bundle does not export its hooks, keep one in mutable static state or look one up, so nothing
 * outside it can supply another. Methods run on the thread that performs the step, and may block
 * unless they say otherwise.
 */
public interface TestHook {}
