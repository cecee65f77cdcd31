/** Launcher failures and their exit statuses. */
package io.stillpoint.launcher.error;
