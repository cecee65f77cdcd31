package io.stillpoint.console.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Opens a {@link ShellCommand} to every administrator. The command must not let its caller read or
 * write items, give anyone access to them, or choose where tables, backups or metadata are stored.
 * Subclasses do not inherit this annotation.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface NeedsNoGrant {}
