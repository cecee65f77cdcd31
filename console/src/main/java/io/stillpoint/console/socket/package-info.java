/**
 * Connects {@code bin/stillpoint exec} and {@code shell} to Gogo through a Unix domain socket
 * (OPS-2). On Windows, a loopback port replaces it. Each connection is one Gogo session with its
 * own variables.
 *
 * <p>A frame consists of a type byte, a four-byte big-endian length and the payload.
 *
 * <ul>
 *   <li>The client sends {@code C} with a UTF-8 command line of at most 1 MiB, and waits for the
 *       exit status before it sends another. A first line {@code #directory PATH} gives the base of
 *       relative paths. Closing the connection interrupts the running command.
 *   <li>The server sends any number of {@code O} (standard output), {@code E} (standard error) and
 *       {@code P} (progress) frames, then one {@code X} frame with a four-byte exit status. A
 *       progress frame holds one byte with the percentage, or -1 if that is unknown, and a line of
 *       text.
 * </ul>
 */
package io.stillpoint.console.socket;
