/** Parses the command line of {@code bin/stillpoint} and runs the server or a client. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher;
