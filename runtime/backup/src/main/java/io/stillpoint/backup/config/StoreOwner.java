package io.stillpoint.backup.config;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one copy of a deployment write to a backup store. Copies have the same table IDs, so
 * they would mix their archives and delete each other's backups.
 *
 * <p>The owner keeps replacing a numbered token, first in its metadata store and then in the backup
 * store. A copy of the metadata store soon lacks the backup store's token. So does a restored one,
 * and only the operator can tell the two apart. Thread-safe; methods block.
 */
public final class StoreOwner {
  /** The collection of the metadata store that has the deployment's ID and token. */
  public static final MetadataCollection COLLECTION = MetadataCollection.DEPLOYMENT;

  private static final String TOKEN = "token";
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

  private final FeatureHost host;
  private final Metadata metadata;

  /** Null unless the last check has passed. */
  private volatile @Nullable Countdown recheck;

  /**
   * The proof of ownership, which the metadata store and the backup store both hold.
   *
   * @param number increases with each renewal
   * @param nonce random, which tells apart the tokens that two copies made under one number
   */
  record Token(long number, String nonce) {
    /** Precedes all real tokens. */
    private static final Token NONE = new Token(0, "");

    private static final int FORMAT = 2;

    static final RecordCodec<Token> CODEC =
        RecordCodec.json(
            "owner token",
            fields -> {
              fields.format("format", FORMAT);
              return new Token(
                  fields.required("number", LONG, Token::number),
                  fields.required("nonce", TEXT, Token::nonce));
            });

    private static Token of(@Nullable VersionedRow row) {
      return row == null ? NONE : CODEC.decode(row.value());
    }
  }

  public StoreOwner(FeatureHost host) {
    this.host = host;
    metadata = host.metadata();
  }

  /** Returns the deployment's ID, once it has one. */
  public Optional<String> deployment() {
    return metadata.get(COLLECTION, "id").map(row -> row.value().utf8());
  }

  /** Like {@link #deployment}, but assigns a random ID if necessary. */
  public String assignDeployment() {
    if (deployment().isEmpty()) {
      metadata.add(COLLECTION, "id", Bytes.utf8(UUID.randomUUID().toString()));
    }
    return deployment().orElseThrow();
  }

  /**
   * Checks that no other copy has written to a store. A success counts for five seconds, and for as
   * long as the metadata store is unavailable.
   *
   * @throws BackupException retryable, if another copy has written or the store fails
   */
  public void require(BackupStore store) {
    Countdown due = recheck;
    if (due != null && !due.hasPassed()) {
      return;
    }
    try {
      deployment().ifPresent(id -> verifiedToken(store, id));
    } catch (StorageException | ServiceException e) {
      if (due == null) {
        throw e;
      }
    }
    recheck = host.clock().after(RECHECK_INTERVAL);
  }

  /** Replaces the token, which excludes all copies made so far. Fails as {@link #require} does. */
  public void renew(BackupStore store, String deployment) {
    VersionedRow row = verifiedToken(store, deployment).orElse(null);
    Bytes next =
        Token.CODEC.encode(new Token(Token.of(row).number() + 1, UUID.randomUUID().toString()));
    try {
      metadata.call(
          (rows, deadline) ->
              row == null
                  ? Rows.of(rows).create(COLLECTION, TOKEN, next, deadline)
                  : Rows.of(rows).update(COLLECTION, TOKEN, row.revision(), next, deadline));
      store.put(fileOf(deployment), next);
    } catch (StaleRevisionException e) {
      // Another server of this deployment has renewed it.
    }
  }

  private Optional<VersionedRow> verifiedToken(BackupStore store, String deployment) {
    // The file first: the row is then at least as new, unless another copy wrote the file.
    Token stored =
        StoredRecords.readIntact(store, fileOf(deployment), Token.CODEC::decode).orElse(Token.NONE);
    Optional<VersionedRow> row = metadata.get(COLLECTION, TOKEN);
    Token own = Token.of(row.orElse(null));
    if (!stored.equals(Token.NONE) && !stored.equals(own) && stored.number() >= own.number()) {
      recheck = null;
      throw new BackupException(
          ("Backups and archives have stopped: the home instance was restored, or another copy of"
                  + " this deployment has used the backup store. To resume, stop any copy and delete"
                  + " %s* in %s. If this server is the copy, set another store= in %s instead.")
              .formatted(fileOf(deployment), store, BackupSettings.FILE),
          true,
          null);
    }
    return row;
  }

  private static String fileOf(String deployment) {
    return "deployments/" + deployment + ".owner";
  }
}
