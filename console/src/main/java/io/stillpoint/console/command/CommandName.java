package io.stillpoint.console.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.osgi.service.component.annotations.ComponentPropertyType;

/**
 * Names a {@link ShellCommand}. The name becomes a service property, so the shell knows it without
 * loading the command's class.
 */
@ComponentPropertyType
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface CommandName {
  /** The service property, whose key Declarative Services derives from this type's name. */
  String PROPERTY = "command.name";

  /** Returns the name that the operator types, such as {@code table:list}. */
  String value();
}
