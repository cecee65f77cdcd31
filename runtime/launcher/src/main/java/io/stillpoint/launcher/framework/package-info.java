/** Starts and stops the OSGi framework and detects when the server is ready. */
package io.stillpoint.launcher.framework;
