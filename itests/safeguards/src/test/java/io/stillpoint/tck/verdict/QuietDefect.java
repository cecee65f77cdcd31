package io.stillpoint.tck.verdict;

/**
 * A defect that shows only for some accounts, names, ages or sizes. {@link Defective} plants it.
 */
enum QuietDefect {
  SNAPSHOT_IGNORES_ACCOUNT("keepsSimilarAccounts", "DDB-1/similar-names"),
  SNAPSHOT_FALLS_BACK_TO_OTHER_ACCOUNT("rejectsSnapshotOfMissingTable", "SNAP-6/missing"),
  SNAPSHOT_IGNORES_CASE("keepsSimilarAccounts", "DDB-1/similar-names"),
  SNAPSHOT_SHORTENS_NAME("keepsSimilarAccounts", "DDB-1/similar-names"),
  DELETE_REMOVES_NAMESAKES("keepsSimilarAccounts", "DDB-1/similar-names"),
  SNAPSHOT_READS_LIVE_DATA_AFTER_FIVE_SECONDS("AgeContract", "CONF-1/aged"),
  IDLE_CURSOR_ENDS("AgeContract", "CONF-1/aged"),
  SNAPSHOT_ENDS_AFTER_1000_ITEMS("returnsEveryEntryAtAnySize", "CONF-6/complete"),
  SNAPSHOT_OMITS_LATER_INDEXES("storesExtremeCatalogRecord", "DDB-1/extreme-record"),
  SNAPSHOT_DAMAGES_VALUE_WITH_LARGEST_CHECKSUM("storesIncompressible", "DDB-4/largest-values"),
  COMPACTION_RELEASES_SNAPSHOTS("ReferenceModel.*SMALL", "CONF-6/model-snapshot"),
  COMPACTION_REVIVES_DELETED_ITEMS("ReferenceModel.*SMALL", "DDB-3/model-entries"),
  /** No defect: the contract allows it. */
  IDLE_CURSOR_EXPIRES("AgeContract", "");

  /** The value of {@code stillpoint.tck.only} that selects the test which finds the defect. */
  final String test;

  final String assertion;

  QuietDefect(String test, String assertion) {
    this.test = test;
    this.assertion = assertion;
  }
}
