/** Routes logging to the log file and the terminal. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.log;
