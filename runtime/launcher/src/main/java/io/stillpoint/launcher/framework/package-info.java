/** Starts and stops the OSGi framework and detects when the server is ready. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.framework;
