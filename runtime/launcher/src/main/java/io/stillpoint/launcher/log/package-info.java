/** Routes logging to the log file and the terminal. */
package io.stillpoint.launcher.log;
