/** Declares, parses and documents settings. */
package io.stillpoint.support.config;
