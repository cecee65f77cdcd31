/**
 * The client commands {@code exec}, {@code shell} and {@code stop}. The package {@code
 * io.stillpoint.console.socket} documents the protocol.
 */
package io.stillpoint.launcher.shell;
