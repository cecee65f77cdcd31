package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.config.ConfigurationFolders;
import io.stillpoint.support.concurrent.Retry;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the {@link DeploymentRecord}. The server acts only on its local copy, which it
 * replaces only with a signed, later revision.
 *
 * <p>Methods that use the metadata store block. They fail as {@link Metadata} does, or with {@link
 * AdminException} if the stored record is refused. Thread-safe.
 */
@Component(service = DeploymentStore.class)
public final class DeploymentStore {
  private static final Logger LOG = LoggerFactory.getLogger(DeploymentStore.class);
  private static final MetadataCollection COLLECTION = MetadataCollection.DEPLOYMENT;
  private static final String KEY = "record";
  private static final Retry RETRY = Retry.onResult().atMost(10);

  private final Metadata metadata;
  private final ServerRegistry servers;
  private final RecordSignatures signatures;
  private final Path folder;
  private final LocalFile<Revision> copy;
  private volatile Optional<String> refusal = Optional.empty();
  private volatile boolean reachable = true;

  @Activate
  public DeploymentStore(
      BundleContext context,
      @Reference Metadata metadata,
      @Reference ServerRegistry servers,
      @Reference RecordSignatures signatures) {
    this.metadata = metadata;
    this.servers = servers;
    this.signatures = signatures;
    folder =
        Path.of(Objects.toString(context.getProperty("stillpoint.data"), "stillpoint-data"))
            .resolve(ConfigurationFolders.SHARED)
            .toAbsolutePath();
    copy = new LocalFile<>(folder.resolve("record.json"), DeploymentFormat.REVISION, Revision.NONE);
    signatures.register(COLLECTION.name(), this::sensitiveRecords);
  }

  /** Returns the folder of this server's copies. */
  Path folder() {
    return folder;
  }

  /** Returns the local copy. Does not block. */
  Revision known() {
    return copy.get();
  }

  /** Returns why the stored record was refused when it was last read. Does not block. */
  Optional<String> refusal() {
    return refusal;
  }

  /** Returns whether the last attempt to read the record succeeded. Does not block. */
  boolean isReachable() {
    return reachable;
  }

  /** Brings the local copy up to date, and returns it. */
  synchronized Revision read() {
    try {
      readAccepted();
      reachable = true;
    } catch (StorageException | ServiceException e) {
      reachable = false;
      throw e;
    }
    return known();
  }

  /** Like {@link #read}, but leaves a failure to the health check. */
  void tryRead() {
    try {
      read();
      copy.flush();
    } catch (StorageException | ServiceException | AdminException e) {
      LOG.debug("Cannot read the deployment record: {}", e.getMessage());
    }
  }

  private Optional<VersionedRow> readAccepted() {
    Optional<VersionedRow> row = readRow();
    Optional<String> problem = accept(row);
    while (problem.isPresent()) {
      // A writer withdraws the signature of the revision that it has replaced.
      Optional<VersionedRow> again = readRow();
      if (again.equals(row)) {
        row.flatMap(DeploymentStore::decode)
            .filter(known()::supersedes)
            .ifPresent(this::withdrawSignature);
        throw refuse(problem.get());
      }
      row = again;
      problem = accept(row);
    }
    refusal = Optional.empty();
    return row;
  }

  private Optional<VersionedRow> readRow() {
    return metadata.get(COLLECTION, KEY);
  }

  /** Makes a stored record the local copy, or returns why it must not be. */
  private Optional<String> accept(Optional<VersionedRow> row) {
    Revision stored = row.isEmpty() ? Revision.NONE : decode(row.get()).orElse(null);
    if (stored == null) {
      return Optional.of("It is damaged, or from a newer version of the server.");
    } else if (stored.equals(known())) {
      return Optional.empty();
    } else if (!stored.follows(known())) {
      return Optional.of(
          "Its revision %d does not follow this server's %d: the database was restored or altered."
              .formatted(stored.number(), known().number()));
    }
    Optional<String> unsigned =
        signatures.findProblem(sensitive(stored, row.orElseThrow().value()));
    if (unsigned.isEmpty()) {
      copy.set(stored);
    }
    return unsigned;
  }

  private AdminException refuse(String problem) {
    String message =
        "The deployment record in the metadata store is refused, and this server keeps what it runs. "
            + problem
            + (known().equals(Revision.NONE)
                ? ""
                : " To store this server's copy again, run deployment:repair.");
    if (!refusal.equals(Optional.of(message))) {
      LOG.warn("{}", message);
      new AuditEvent(Actor.SERVER, "deployment", KEY, AuditEvent.Result.DENIED)
          .with("detail", problem)
          .record();
    }
    refusal = Optional.of(message);
    reachable = true;
    return new AdminException(message);
  }

  /**
   * Changes the record, and returns its new content.
   *
   * @param change runs again if another server was faster, and may return its argument
   */
  synchronized DeploymentRecord update(UnaryOperator<DeploymentRecord> change) {
    return RETRY
        .callUntil(() -> tryUpdate(change), Optional::isPresent)
        .orElseThrow(() -> contended());
  }

  private Optional<DeploymentRecord> tryUpdate(UnaryOperator<DeploymentRecord> change) {
    Optional<VersionedRow> row = readAccepted();
    DeploymentRecord next = change.apply(known().content());
    if (next.equals(known().content()) || tryWrite(row, known().next(next), signatures::sign)) {
      return Optional.of(next);
    }
    return Optional.empty();
  }

  /**
   * Fails unless all running servers would accept a change. Creates the master key if there is
   * none.
   */
  void requireServersCanFollow() {
    for (ServerRegistry.Report server : servers.running(TableData.defaultDeadline())) {
      String name = "Server " + server.id() + " on " + server.details().host();
      if (!server.details().masterKeys().contains(signatures.fingerprint())) {
        throw new AdminException(
            name
                + " lacks this server's master key. Give it the same keys/master.key or masterKey setting, wait 10 s, and repeat the command.");
      }
    }
  }

  /** Overwrites a refused record with the local copy. Keeps the revocations of a signed one. */
  synchronized void republish() {
    Optional<VersionedRow> row = readRow();
    // A server that was only behind must not undo the latest changes.
    accept(row);
    Revision signed = row.flatMap(this::decodeIfSigned).orElse(Revision.NONE);
    DeploymentRecord own = known().content().withRevoked(signed.content().revoked());
    DeploymentRecord next =
        own.active()
            .map(rollout -> own.with(rollout.abandon("An operator has run deployment:repair.")))
            .orElse(own);
    if (!tryWrite(
        row,
        Revision.repaired(Math.max(signed.number(), known().number()) + 1, next),
        signatures::confirm)) {
      throw contended();
    }
    refusal = Optional.empty();
  }

  private static AdminException contended() {
    return new AdminException(
        "Another server is changing the deployment. Nothing was changed; try again.");
  }

  /**
   * Signs first, so that a crash never leaves an unsigned record. Returns false if the row has
   * changed.
   */
  private boolean tryWrite(
      Optional<VersionedRow> read, Revision next, Consumer<List<SensitiveRecord>> signer) {
    Bytes value = DeploymentFormat.REVISION.encode(next);
    signer.accept(List.of(sensitive(next, value)));
    try {
      metadata.replace(COLLECTION, KEY, read, value);
    } catch (StaleRevisionException e) {
      withdrawSignature(next);
      return false;
    }
    Revision replaced = known();
    copy.set(next);
    withdrawSignature(replaced);
    return true;
  }

  /** Keeps a server that has no later copy, such as a new one, from accepting a revision. */
  private void withdrawSignature(Revision revision) {
    try {
      signatures.revoke(signatureKey(revision));
    } catch (StorageException | ServiceException e) {
      LOG.debug("An unused signature stays in the metadata store: {}", e.getMessage());
    }
  }

  private Optional<Revision> decodeIfSigned(VersionedRow row) {
    return decode(row)
        .filter(stored -> signatures.findProblem(sensitive(stored, row.value())).isEmpty());
  }

  private List<SensitiveRecord> sensitiveRecords() {
    return readRow()
        .flatMap(row -> decode(row).map(stored -> sensitive(stored, row.value())))
        .stream()
        .toList();
  }

  private static Optional<Revision> decode(VersionedRow row) {
    try {
      return Optional.of(DeploymentFormat.REVISION.decode(row.value()))
          .filter(stored -> stored.id().matches("[0-9a-f-]{36}"));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  private static SensitiveRecord sensitive(Revision revision, Bytes stored) {
    return new SensitiveRecord(signatureKey(revision), stored.utf8());
  }

  private static String signatureKey(Revision revision) {
    return COLLECTION.name() + "/" + revision.id();
  }
}
