package io.stillpoint.plugins.config;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.InstanceControl;
import java.util.Objects;
import java.util.Optional;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/** Reads the properties of one registration of an instance. A restart yields another. */
record StorageService(ServiceReference<StorageEngine> reference) {
  String instance() {
    return text(BackendProperties.INSTANCE);
  }

  String pid() {
    return text(Constants.SERVICE_PID);
  }

  /** Returns the database as the backend describes it, or an empty string. */
  String location() {
    return text(BackendProperties.LOCATION);
  }

  /** Returns whether the backend has trials that only validate. It then declares a location. */
  boolean canValidate() {
    return reference.getProperty(BackendProperties.LOCATION) != null;
  }

  boolean isDurable() {
    return Boolean.parseBoolean(text(BackendProperties.DURABLE));
  }

  /** Returns whether a second instance can open the same database. */
  boolean canOverlap() {
    return declares(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING);
  }

  boolean hasFailed() {
    return declares(BackendProperties.STATUS, InstanceStatus.FAILED);
  }

  /** Returns what the backend itself says. An instance that declares no status is serving. */
  boolean reportsServing() {
    return text(BackendProperties.STATUS).isEmpty()
        || declares(BackendProperties.STATUS, InstanceStatus.SERVING);
  }

  /** Returns why the backend is not serving, if it says so. */
  Optional<String> reason() {
    return Optional.of(text(BackendProperties.STATUS_REASON)).filter(text -> !text.isEmpty());
  }

  /** Returns what the engine makes of the instance. */
  Optional<InstanceControl.Instance> stateIn(InstanceControl engine) {
    return engine.instances((Long) reference.getProperty(Constants.SERVICE_BUNDLEID)).stream()
        .filter(each -> each.name().equals(instance()))
        .findAny();
  }

  boolean isServedBy(InstanceControl engine) {
    return stateIn(engine).filter(InstanceControl.Instance::isServing).isPresent();
  }

  private boolean declares(String property, Enum<?> constant) {
    return text(property).equals(constant.name());
  }

  private String text(String property) {
    return Objects.toString(reference.getProperty(property), "");
  }
}
