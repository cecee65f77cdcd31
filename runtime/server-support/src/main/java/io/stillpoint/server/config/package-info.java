/** Reads the files in {@code etc/}, and declares the settings of the server itself. */
package io.stillpoint.server.config;
