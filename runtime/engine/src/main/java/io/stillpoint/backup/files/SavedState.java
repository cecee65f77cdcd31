package io.stillpoint.backup.files;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a deployment keeps in the backup store besides items: its tables with their settings, and
 * its access keys (BKP-8).
 *
 * @param deployment identifies the metadata store, so that a new one never replaces this state
 * @param time the tables and keys were read after this time
 * @param keys the stored rows of the active access keys, by name; their secrets are encrypted
 * @param revoked the IDs of all revoked keys
 * @param abandonedTimelines the IDs of the timelines that its instances have left for another
 *     branch
 * @param supersededTimelines the IDs of all timelines of its instances but the current ones
 */
public record SavedState(
    String deployment,
    Instant time,
    List<Table> tables,
    Map<String, String> keys,
    Set<String> revoked,
    Set<String> abandonedTimelines,
    Set<String> supersededTimelines) {
  private static final String ROOT = "deployments/";
  private static final String SUFFIX = ".json";
  private static final int FORMAT = 1;

  /** A table's registration, and its definition unless its instance has never answered. */
  public record Table(
      TableId id,
      String account,
      String name,
      String instance,
      @Nullable TableDefinition definition) {}

  /** Returns the IDs of the deployments that have saved their state in a store. */
  public static List<String> deployments(BackupStore store) {
    return store.list(ROOT).stream()
        .map(BackupStore.StoredObject::key)
        .filter(key -> key.endsWith(SUFFIX))
        .map(key -> key.substring(ROOT.length(), key.length() - SUFFIX.length()))
        .toList();
  }

  /** Reads all states of a store, and fails as {@link #load} does. */
  public static List<SavedState> loadAll(BackupStore store) {
    return deployments(store).stream().flatMap(id -> load(store, id).stream()).toList();
  }

  /**
   * Reads a deployment's state, or returns empty if it has saved none.
   *
   * @throws BackupException if the file is damaged
   */
  public static Optional<SavedState> load(BackupStore store, String deployment) {
    String key = ROOT + deployment + SUFFIX;
    try {
      return store
          .get(key)
          .map(json -> read(deployment, ChecksummedJson.read(JsonFields.parse(json), FORMAT)));
    } catch (IllegalArgumentException e) {
      throw new BackupException(
          "Cannot read %s: %s. Replace it, or remove it to do without its settings and keys."
              .formatted(key, e.getMessage()),
          e);
    }
  }

  /** Like {@link #load}, but treats a damaged state as absent. */
  public static Optional<SavedState> loadIntact(BackupStore store, String deployment) {
    try {
      return load(store, deployment);
    } catch (BackupException e) {
      if (e.isRetryable()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Checks that this server can decrypt the store's states. Call this before starting a backup, an
   * archive or a state, which would otherwise be written under a wrong key or none.
   *
   * @throws BackupException retryable, if a key is missing or the store fails
   */
  public static void requireKeys(BackupStore store) {
    deployments(store).forEach(deployment -> loadIntact(store, deployment));
  }

  private static SavedState read(String deployment, JsonFields in) {
    JsonFields keys = in.child("keys");
    return new SavedState(
        deployment,
        in.time("time"),
        in.children("tables").stream().map(SavedState::readTable).toList(),
        keys.object().members().keySet().stream()
            .collect(Collectors.toMap(name -> name, keys::text)),
        readIds(in, "revoked"),
        readIds(in, "abandonedTimelines"),
        readIds(in, "supersededTimelines"));
  }

  /** Returns no IDs for a member that an earlier version did not write. */
  private static Set<String> readIds(JsonFields in, String name) {
    return in.object().get(name) == null
        ? Set.of()
        : in.children(name).stream().map(each -> each.text("id")).collect(Collectors.toSet());
  }

  private static void writeIds(JsonWriter out, String name, Set<String> ids) {
    out.name(name).array();
    new TreeSet<>(ids).forEach(id -> out.object().member("id", id).endObject());
    out.endArray();
  }

  private static Table readTable(JsonFields in) {
    return new Table(
        TableId.of(in.text("id")),
        in.text("account"),
        in.text("name"),
        in.text("instance"),
        in.object().get("table") == null
            ? null
            : TableDocument.decode(Bytes.utf8(in.text("table"))));
  }

  /** Replaces the deployment's state in a store. */
  public void save(BackupStore store) {
    store.put(
        ROOT + deployment + SUFFIX,
        ChecksummedJson.write(new JsonWriter(), FORMAT, encode(time)).toBytes());
  }

  /** Returns whether the states differ only in their time. */
  public boolean matches(SavedState other) {
    return encode(time).equals(other.encode(time));
  }

  private Bytes encode(Instant at) {
    JsonWriter out = new JsonWriter().object().member("time", at.toString()).name("keys").object();
    new TreeMap<>(keys).forEach(out::member);
    out.endObject();
    writeIds(out, "revoked", revoked);
    writeIds(out, "abandonedTimelines", abandonedTimelines);
    writeIds(out, "supersededTimelines", supersededTimelines);
    out.name("tables").array();
    for (Table table : tables) {
      TableDefinition definition = table.definition();
      out.object()
          .member("id", table.id().toString())
          .member("account", table.account())
          .member("name", table.name())
          .member("instance", table.instance())
          .member("table", definition == null ? null : TableDocument.encode(definition).utf8())
          .endObject();
    }
    return out.endArray().endObject().toBytes();
  }
}
