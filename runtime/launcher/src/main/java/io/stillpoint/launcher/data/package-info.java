/** The data folder: layout, default configuration, permission checks and locking. */
package io.stillpoint.launcher.data;
