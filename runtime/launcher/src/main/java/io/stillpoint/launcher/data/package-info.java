/** The data folder: layout, default configuration, permission checks and locking. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.data;
