/** Turns the URL of {@code --database} into the settings of an instance. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.launcher.database;
