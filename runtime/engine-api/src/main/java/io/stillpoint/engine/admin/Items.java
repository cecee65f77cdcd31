package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads and edits items and tables for an operator of the web console or the shell (OPS-14, DEV-2).
 * The caller checks the operator's permissions.
 *
 * <p>Each call passes the same admission and quotas as a client's, and is audited with its table
 * but without values. Keys and items are DynamoDB JSON. Methods block and throw {@link
 * AdminException}, whose message may quote values and so must not be logged. Thread-safe.
 */
@ProviderType
public interface Items {
  /**
   * An operator, as the audit trail names them, and the account whose tables they use.
   *
   * @param source {@code console}, {@code shell} or {@code remote}
   */
  record Sender(String source, String user, String address, String account) {}

  /**
   * Asks for one page of a PartiQL statement.
   *
   * @param parameters a JSON array with the values of its question marks; null if it has none
   * @param limit the most items to read, including those that a filter drops
   * @param nextToken from the previous page; null for the first
   */
  record Query(
      String statement, @Nullable String parameters, int limit, @Nullable String nextToken) {}

  /**
   * Names an item as an operator has seen it.
   *
   * @param version from {@link Opened}. An edit is refused if the item has changed since
   */
  record Basis(String table, String key, String version) {}

  /** A whole item, as it is now. */
  record Opened(String item, String version) {}

  /** What an import does with an item whose key is taken. */
  enum Existing {
    KEEP,
    REPLACE
  }

  /**
   * How far an import got.
   *
   * @param kept the number of items that were left out because their keys were taken
   * @param failure why the item after the written and kept ones ended the import
   */
  record Imported(int written, int kept, Optional<String> failure) {}

  /**
   * Returns the JSON of the ExecuteStatement response, with a TableName added. Refuses any
   * statement but SELECT.
   */
  String select(Sender sender, Query query);

  /** Like {@link #select}, but runs INSERT, UPDATE and DELETE too. */
  String execute(Sender sender, Query query);

  Opened open(Sender sender, String table, String key);

  /** Adds an item, unless its key is taken. */
  void add(Sender sender, String table, String item);

  /** Writes items in their order, and stops at the first that fails. Audited once. */
  Imported importItems(Sender sender, String table, List<String> items, Existing existing);

  /** Replaces an item with one that has the same key. */
  void replace(Sender sender, Basis basis, String item);

  void delete(Sender sender, Basis basis);

  /** Runs a CreateTable request. */
  void createTable(Sender sender, String request);

  /** Runs an UpdateTable request. */
  void updateTable(Sender sender, String request);

  /** Runs an UpdateTimeToLive request. */
  void updateTimeToLive(Sender sender, String request);

  /** Returns an iterator at the end of each shard of a table's stream. */
  List<String> openStream(Sender sender, String table);

  /**
   * Returns the JSON of the GetRecords response. A response without records is not audited, because
   * a live view asks every second.
   */
  String readStream(Sender sender, String iterator);

  /** Runs a DeleteTable request, which a table with deletion protection refuses. */
  void deleteTable(Sender sender, String table);

  /**
   * Runs a DeleteResourcePolicy request as the account's root, whom the policy cannot deny that.
   *
   * @param arn of a table or stream
   * @return false if it had no policy
   */
  boolean deleteResourcePolicy(Sender sender, String arn);
}
