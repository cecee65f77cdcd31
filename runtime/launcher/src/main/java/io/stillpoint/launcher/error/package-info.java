/** Launcher failures and their exit statuses. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.error;
