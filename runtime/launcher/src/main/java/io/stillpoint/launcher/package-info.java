/** Parses the command line of {@code bin/stillpoint} and runs the server or a client. */
package io.stillpoint.launcher;
