package io.stillpoint.tck.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The features for which a contract of {@link BackendTck} applies. A backend must have all. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface Needs {
  Feature[] value();

  /** What a backend declares, or its instance offers. */
  enum Feature {
    DURABLE("the backend is not durable"),
    EXCLUSIVE("the update mode is OVERLAPPING"),
    OVERLAPPING("the update mode is EXCLUSIVE"),
    SNAPSHOTS("the backend has no snapshots"),
    NO_SNAPSHOTS("the backend has snapshots"),
    COORDINATION("the backend has no coordination store");

    final String absence;

    Feature(String absence) {
      this.absence = absence;
    }
  }
}
