package io.stillpoint.format.table;

import static io.stillpoint.format.table.Survival.COPY;
import static io.stillpoint.format.table.Survival.DEFER;
import static io.stillpoint.format.table.Survival.DERIVE;
import static io.stillpoint.format.table.Survival.SKIP;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Declares where each attribute of a table survives. Each column is a {@link TablePath}. See
 * docs/internals/table-attributes.md.
 *
 * <p>Every path derives the key and the indexes, and gives its table a new identity and status.
 */
public enum TableAttribute {
  // The columns: restore, disaster recovery, import, seed, migration.

  /** The billing mode, and the provisioned and on-demand throughput. A restore can override it. */
  CAPACITY(TableAttribute::copyCapacity, DERIVE, DERIVE, COPY, COPY, COPY),
  TABLE_CLASS(TableAttribute::copyClass, COPY, COPY, COPY, COPY, COPY),
  CLASS_REQUESTED("classRequested", DERIVE, DERIVE, DERIVE, DERIVE, DERIVE),
  /** A restore can override it, and a server can refuse it. */
  ENCRYPTION("encryption", DERIVE, DERIVE, DERIVE, DERIVE, DERIVE),
  TAGS("tags", SKIP, DEFER, DEFER, COPY, COPY),

  /** A migration's source names AWS's principals, and in the end denies all writes. */
  RESOURCE_POLICY("resourcePolicy", SKIP, COPY, COPY, COPY, SKIP),
  /** The log belongs to one table. The next two attributes begin a new one. */
  CHANGE_LOG("changeLog", SKIP, SKIP, SKIP, SKIP, SKIP),
  /** Deferred, so that the stream has every write of a client, and none of the load. */
  STREAM(TableAttribute::copyStream, SKIP, DEFER, DEFER, DEFER, DEFER),
  POINT_IN_TIME_RECOVERY(TableAttribute::copyRecovery, SKIP, DEFER, SKIP, DEFER, DEFER),
  /** Deferred, so that a failed load can delete its table. */
  DELETION_PROTECTION(TableAttribute::copyProtection, SKIP, DEFER, DEFER, DEFER, DEFER),
  WARM_THROUGHPUT(TableAttribute::copyWarmThroughput, SKIP, DEFER, COPY, COPY, COPY),
  /** Needs a space in the new table. Disaster recovery turns it into {@link #PAUSED_TTL}. */
  TIME_TO_LIVE("ttl", SKIP, SKIP, SKIP, DERIVE, DERIVE),

  // These record what has happened to one table.
  PAUSED_TTL("pausedTtl", SKIP, DERIVE, SKIP, SKIP, SKIP),
  RESTORE_SUMMARY("restore", DERIVE, DERIVE, SKIP, SKIP, SKIP),
  RECOVERED_FROM("recoveredFrom", SKIP, DERIVE, SKIP, SKIP, SKIP),
  MIGRATION("migration", SKIP, SKIP, SKIP, SKIP, DERIVE),
  HISTORY("history", SKIP, SKIP, SKIP, SKIP, SKIP),
  BEFORE_UPDATE("beforeUpdate", SKIP, SKIP, SKIP, SKIP, SKIP),
  ADOPTION("adoption", SKIP, SKIP, SKIP, SKIP, SKIP);

  /** Gives a table the source's value. If the source has none, the table loses its own. */
  interface Copier {
    TableDefinition copy(TableDefinition source, TableDefinition table, Instant now);
  }

  /** Copies the value of a {@link TableSetting} as it is stored. */
  private record Stored(String name) implements Copier {
    @Override
    public TableDefinition copy(TableDefinition source, TableDefinition table, Instant now) {
      return table.with(table.settings().with(name, source.settings().stored().get(name)));
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // Copiers have no mutable state.
  private final Copier copier;

  private final Survival restore;
  private final Survival recovery;
  private final Survival imported;
  private final Survival seed;
  private final Survival migration;

  /** Declares a {@link TableSetting}, whose stored name must never change. */
  TableAttribute(
      String storedName,
      Survival restore,
      Survival recovery,
      Survival imported,
      Survival seed,
      Survival migration) {
    this(new Stored(storedName), restore, recovery, imported, seed, migration);
  }

  TableAttribute(
      Copier copier,
      Survival restore,
      Survival recovery,
      Survival imported,
      Survival seed,
      Survival migration) {
    this.copier = copier;
    this.restore = restore;
    this.recovery = recovery;
    this.imported = imported;
    this.seed = seed;
    this.migration = migration;
  }

  /** Returns the name among the document's settings, or empty if this is no setting of its own. */
  public Optional<String> storedName() {
    return copier instanceof Stored stored ? Optional.of(stored.name()) : Optional.empty();
  }

  /** Returns the name that operators read. */
  public String label() {
    return this == POINT_IN_TIME_RECOVERY
        ? "point-in-time recovery"
        : name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  Survival on(TablePath path) {
    return switch (path) {
      case RESTORE -> restore;
      case DISASTER_RECOVERY -> recovery;
      case IMPORT -> imported;
      case SEED -> seed;
      case MIGRATION -> migration;
    };
  }

  TableDefinition copy(TableDefinition source, TableDefinition table, Instant now) {
    return copier.copy(source, table, now);
  }

  private static TableDefinition copyCapacity(
      TableDefinition source, TableDefinition table, Instant now) {
    return copyThroughput(
        source,
        table.withSettings(
            source.billingMode(),
            table.throughput(),
            table.tableClass(),
            table.deletionProtection()),
        (from, own) -> new Throughput(from.provisioned(), from.onDemand(), own.warm()));
  }

  private static TableDefinition copyWarmThroughput(
      TableDefinition source, TableDefinition table, Instant now) {
    return copyThroughput(
        source,
        table,
        (from, own) -> new Throughput(own.provisioned(), own.onDemand(), from.warm()));
  }

  /** Merges the throughput of the table, and of each index that the source has too. */
  private static TableDefinition copyThroughput(
      TableDefinition source, TableDefinition table, BinaryOperator<Throughput> merge) {
    List<IndexDefinition> indexes =
        table.indexes().stream()
            .map(own ->
                own.with(
                    merge.apply(
                        source.index(own.name()).orElse(own).throughput(), own.throughput())))
            .toList();
    return table
        .withIndexes(indexes, table.nextSpace())
        .withSettings(
            table.billingMode(),
            merge.apply(source.throughput(), table.throughput()),
            table.tableClass(),
            table.deletionProtection());
  }

  private static TableDefinition copyClass(
      TableDefinition source, TableDefinition table, Instant now) {
    return table.withSettings(
        table.billingMode(), table.throughput(), source.tableClass(), table.deletionProtection());
  }

  private static TableDefinition copyProtection(
      TableDefinition source, TableDefinition table, Instant now) {
    return table.withSettings(
        table.billingMode(), table.throughput(), table.tableClass(), source.deletionProtection());
  }

  private static TableDefinition copyStream(
      TableDefinition source, TableDefinition table, Instant now) {
    return withLog(
        table, ChangeLogSettings.of(table).withStreamLike(ChangeLogSettings.of(source), now));
  }

  private static TableDefinition copyRecovery(
      TableDefinition source, TableDefinition table, Instant now) {
    ChangeLogSettings from = ChangeLogSettings.of(source);
    ChangeLogSettings own = ChangeLogSettings.of(table);
    return withLog(
        table,
        from.hasRecovery() ? own.withRecovery(from.recoveryDays(), now) : own.withoutRecovery());
  }

  private static TableDefinition withLog(TableDefinition table, ChangeLogSettings log) {
    return table.with(ChangeLogSettings.SETTING, log.isRecording() ? log : null);
  }
}
