/**
 * Reads the files, the options and the declarations into one model (OPS-24), and applies the
 * changes that would not harm the server (OPS-5). See docs/operating/configuration.md.
 */
package io.stillpoint.plugins.config;
