package io.stillpoint.simulator.kernel;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a static method that the server's code calls in place of the method with the same name and
 * parameters. For an instance method, the first parameter is the receiver.
 */
@Retention(RetentionPolicy.RUNTIME)
@interface Replaces {
  /** The static types through which the original is called. */
  Class<?>[] value();

  boolean isStatic() default false;
}
