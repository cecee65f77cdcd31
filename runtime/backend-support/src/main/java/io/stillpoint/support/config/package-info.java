/** Reads the files in {@code etc/}, and declares, parses and documents their settings. */
package io.stillpoint.support.config;
