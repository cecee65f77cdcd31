package io.stillpoint.tck.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists all features of the backend on a subclass of {@link BackendTck}, so that the contracts that
 * do not apply are deselected. Without this annotation, JUnit reports their tests as skipped.
 *
 * <p>The list cannot hide a contract: every test fails if it differs from the features that the
 * running backend has.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface BackendFeatures {
  /** The features, in any order. */
  Feature[] value();
}
