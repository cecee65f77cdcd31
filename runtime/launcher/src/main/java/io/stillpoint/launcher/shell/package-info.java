/**
 * The client commands {@code exec}, {@code shell} and {@code stop}. The package {@code
 * io.stillpoint.console.socket} documents the protocol.
 */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.shell;
