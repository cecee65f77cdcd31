/** Parses and validates instance configuration. */
package io.stillpoint.support.config;
