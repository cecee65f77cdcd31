package io.stillpoint.api.backend;

/**
 * The OSGi service properties that describe a backend instance (RT-1). Register every service of an
 * instance with the same properties. {@link #INSTANCE} and {@link #CONTRACT} are required, and so
 * is {@code service.pid} if the instance has an {@linkplain InstanceConfiguration configuration}.
 */
public final class BackendProperties {
  /**
   * String: the instance name, unique within a server. Letters, digits, {@code -} and {@code _}.
   */
  public static final String INSTANCE = "stillpoint.instance";

  /** String: the backend name, such as {@code sqlite}. */
  public static final String BACKEND = "stillpoint.backend";

  /** String: the {@link #CONTRACT_VERSION} that the backend was compiled against. */
  public static final String CONTRACT = "stillpoint.contract";

  /** String: an {@link InstanceStatus} name, updated as the status changes. Default: SERVING. */
  public static final String STATUS = "stillpoint.status";

  /**
   * String: one sentence that tells the operator why the instance is unavailable or degraded, and
   * what to do.
   */
  public static final String STATUS_REASON = "stillpoint.status.reason";

  /** Integer: the maximum number of concurrent calls that the engine admits. Default: 64. */
  public static final String CONCURRENCY = "stillpoint.concurrency";

  /**
   * Boolean: true if {@code read}, {@code readEach}, {@code range} and {@code commit} never block.
   * If absent or false, the engine starts each call on a separate thread, which costs a handoff but
   * protects other instances from a defect.
   */
  public static final String NON_BLOCKING = "stillpoint.nonBlocking";

  /** Integer: the maximum number of open snapshots (SNAP-8). Default: 0. */
  public static final String PERMITS = "stillpoint.permits";

  /**
   * Integer: the maximum number of restores, imports, swaps to this instance, migrations,
   * verifications, index backfills and online copies that one server runs at once (SNAP-8). If
   * absent or 0: 4.
   */
  public static final String SLOTS = "stillpoint.slots";

  /** String: an {@link UpdateMode} name. Default: EXCLUSIVE. */
  public static final String UPDATE_MODE = "stillpoint.updateMode";

  /** Boolean: whether committed data survives process exit. Default: false. */
  public static final String DURABLE = "stillpoint.durable";

  /** String: a {@link ScanOrder} name. Default: TOKEN. */
  public static final String SCAN_ORDER = "stillpoint.scanOrder";

  /**
   * Long: the minimum duration of a table state transition, in milliseconds (DROP-10). Default:
   * 250.
   */
  public static final String CONTROL_PLANE_DELAY = "stillpoint.controlPlaneDelay";

  /**
   * Long: the longest write pause of a swap to or from this instance, in milliseconds (RT-5). A
   * pause includes two {@code alter} calls on each instance. From 250, the default, to 2,000.
   */
  public static final String PAUSE_BUDGET = "stillpoint.pauseBudget";

  /**
   * Long: an optional property of the coordination store. Change it when another server leaves work
   * there that this server could resume. The engine then checks for work immediately instead of at
   * its next poll. It reacts to a change of any property, so a backend may use another name.
   */
  public static final String CHANGE_COUNT = "stillpoint.changeCount";

  /**
   * The namespace of the manifest capability that identifies a backend bundle even while it is
   * stopped (VEND-4). Its attributes are {@link #BACKEND} and {@link #CAPABILITY_PID}, for example
   * {@code stillpoint.backend;stillpoint.backend=sqlite;pid="io.stillpoint.sqlite"}.
   */
  public static final String CAPABILITY = "stillpoint.backend";

  /** The {@link #CAPABILITY} attribute that names the factory PID of instance configurations. */
  public static final String CAPABILITY_PID = "pid";

  /**
   * The optional {@link #CAPABILITY} attribute that names the bundle's {@link SettingsProvider}, by
   * the class's binary name.
   */
  public static final String CAPABILITY_SETTINGS = "settings";

  /**
   * The optional {@link #CAPABILITY} attribute with the version of the layout that the bundle gives
   * its databases: a whole number, by default 0. An update that raises it needs an operator's
   * {@linkplain SchemaConsent consent}, and cannot be rolled back.
   */
  public static final String CAPABILITY_SCHEMA = "schema";

  /** The optional {@link #CAPABILITY} attribute whose only value is {@link #UPGRADE_OFFLINE}. */
  public static final String CAPABILITY_UPGRADE = "upgrade";

  /** Says that older servers must stop before this version upgrades a schema. */
  public static final String UPGRADE_OFFLINE = "offline";

  /**
   * The name to pass to {@code BundleContext.getProperty} for the server's data folder, against
   * which a backend resolves relative paths. The result is null outside a server.
   */
  public static final String DATA_FOLDER = "stillpoint.data";

  /**
   * The name to pass to {@code BundleContext.getDataFile} for a bundle's temporary files, such as
   * unpacked native libraries. The bundle creates this folder. The server deletes it when the
   * bundle has stopped or, after a crash, at its next start.
   */
  public static final String TEMPORARY_FOLDER = "tmp";

  /**
   * The version of this SPI, shared by all of its packages (RT-7). A backend runs on every server
   * with the same major version and the same or a higher minor version.
   */
  public static final String CONTRACT_VERSION = "1.2";

  /** Optional String: names the instance's database for operators, without secrets. */
  public static final String LOCATION = "stillpoint.location";

  /** Optional {@link Objection}: present while only an operator's consent can open the database. */
  public static final String OBJECTION = "stillpoint.objection";

  /**
   * Optional String: the absolute path of a local file or folder that the instance writes. The
   * server reports when its disk is full or read-only.
   */
  public static final String PATH = "stillpoint.path";

  /**
   * Optional String: the hosts of the database with their ports, sorted and separated by commas.
   * Instances of a backend that have the same text raise one alert for an outage.
   */
  public static final String DATABASE_HOSTS = "stillpoint.databaseHosts";

  /**
   * Boolean: whether deleted entries soon stop slowing range reads, as in a B-tree. If not, as in
   * an LSM store, the engine alters a table with a change log regularly, so that it can skip them.
   * Default: false.
   */
  public static final String PURGES_DELETED_ENTRIES = "stillpoint.purgesDeletedEntries";

  /**
   * Boolean: whether an open snapshot takes a slot as well as a permit (LITE-3). The backend must
   * then count its open snapshots in {@link Limits#freeSlots}. Default: false.
   */
  public static final String SNAPSHOTS_TAKE_SLOTS = "stillpoint.snapshotsTakeSlots";

  private BackendProperties() {}
}
