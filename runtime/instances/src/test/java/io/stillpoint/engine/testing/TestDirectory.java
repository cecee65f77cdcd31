package io.stillpoint.engine.testing;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.backend.guard.BackendMonitor;
import io.stillpoint.engine.backend.guard.GuardedStorage;
import io.stillpoint.engine.backend.settings.DataFormatSource;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.DataFormat;

/**
 * A directory of backends, together with the other components that track one server's instances.
 */
public final class TestDirectory extends BackendDirectory {
  private final EngineClock clock;
  private final DataFormatSource format;
  private final BackendServices services;
  private final RequestSuspensions suspensions;
  private final InstanceAdmission admission;
  private final JobBudget budget;

  public TestDirectory(boolean skipAdmission) {
    this(skipAdmission, new EngineClock());
  }

  public TestDirectory(boolean skipAdmission, EngineClock clock) {
    this(clock, new DataFormatSource(), skipAdmission);
  }

  private TestDirectory(EngineClock clock, DataFormatSource format, boolean skipAdmission) {
    this(clock, format, new BackendServices(format, skipAdmission));
    if (skipAdmission) {
      // No admission will read the format from the metadata store.
      format.set(DataFormat.LATEST);
    }
  }

  private TestDirectory(EngineClock clock, DataFormatSource format, BackendServices services) {
    this(clock, format, services, new RequestSuspensions(services));
  }

  private TestDirectory(
      EngineClock clock,
      DataFormatSource format,
      BackendServices services,
      RequestSuspensions suspensions) {
    super(services, suspensions);
    this.format = format;
    this.clock = clock;
    this.services = services;
    this.suspensions = suspensions;
    admission = new InstanceAdmission(services);
    budget = new JobBudget(this, services, clock);
  }

  /** Returns a backend as the engine sees it, with values that have no checksums. */
  public static StorageEngine guard(StorageEngine backend) {
    DataFormatSource format = new DataFormatSource();
    format.set(DataFormat.LATEST);
    BackendMonitor monitor = new BackendMonitor("test", format, violation -> {});
    return new GuardedStorage(backend, ScanOrder.TOKEN, monitor, Runnable::run);
  }

  public EngineClock clock() {
    return clock;
  }

  public DataFormatSource format() {
    return format;
  }

  public BackendServices services() {
    return services;
  }

  public RequestSuspensions suspensions() {
    return suspensions;
  }

  public InstanceAdmission admission() {
    return admission;
  }

  public JobBudget budget() {
    return budget;
  }

  public void close() {
    budget.close();
    suspensions.close();
    services.close();
  }
}
