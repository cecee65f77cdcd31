package io.stillpoint.system.interop;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Gives the alert rules handwritten series, for the faults that {@link AlertsIT} does not cause.
 */
@Tag("interop")
@Tag("HA-7")
class AlertRulesIT {
  private static final String MAIN = "backend_instance='main'";
  private static final String SQLITE_FILE = "path='/data/main.db'," + MAIN;
  private static final String MUSIC = "account='1',table='Music'";
  private static final String STORE = "path='/data/backups'";

  // One value a minute. The fault lasts from minute 6 to minute 45.
  private static final String RAISED = "0x5 1x39 0x9";
  private static final String FAILED = "0x5 2x39 0x9";
  private static final String DOWN = "1x5 0x39 1x9";
  private static final String COUNTING = "0x5 60+60x39 2400x9";
  private static final String LAGGING = "0x5 7200+60x39 0x9";

  private final AlertReplay replay = new AlertReplay();

  @Test
  void pagesWhenDiscoveryFindsNoServer() throws Exception {
    replay.add("up{job='stillpoint',instance='a'}", "1x5 stale");
    replay.assertPages("no-servers", "NoServers");
  }

  @Test
  void pagesOnceForFailingWrites() throws Exception {
    failWrites();
    replay.assertPages("writes", "WritesFailing");
  }

  @Test
  void pagesOnceForFailingTable() throws Exception {
    failTable();
    replay.assertPages("table", "TablesFailing");
  }

  @Test
  void pagesForUnavailableTableWithoutRequests() throws Exception {
    export("health_status", "check='tables'", FAILED);
    replay.assertFires(
        "unused-table",
        "{alertname='StillpointHealthCheckFailed',severity='critical',check='tables'}");
  }

  @Test
  void warnsOnceOfDatabase() throws Exception {
    export("backend_warnings", MAIN, RAISED);
    export("health_status", "check='databases'", RAISED);
    replay.assertFires(
        "database-warning", "{alertname='StillpointDatabaseWarning',severity='warning'}");
  }

  @Test
  void pagesOnceForFullDiskThatFailsWrites() throws Exception {
    fillDisk(SQLITE_FILE);
    failWrites();
    replay.assertPages("disk-writes", "DiskUnusable");
  }

  @Test
  void pagesOnceForFullDiskThatStopsInstanceAndBackupStore() throws Exception {
    fillDisk(SQLITE_FILE);
    fillDisk(STORE);
    export("backend_up", MAIN, DOWN);
    export("backup_store_up", STORE, DOWN);
    replay.assertPages("disk-outage", "DiskUnusable");
  }

  @Test
  void pagesOnceForFullDiskOfBackupStoreAlone() throws Exception {
    fillDisk(STORE);
    export("backup_store_up", STORE, DOWN);
    replay.assertPages("disk-store", "BackupStoreDown");
  }

  @Test
  void pagesForOutagesThatFullDiskDoesNotExplain() throws Exception {
    fillDisk(SQLITE_FILE);
    export("backend_up", "backend_instance='far'", DOWN);
    export("backup_store_up", STORE, DOWN);
    replay.assertPages("disk-and-others", "DiskUnusable", "DatabaseDown", "BackupStoreDown");
  }

  @Test
  void warnsOfEachBacklog() throws Exception {
    growBacklogs();
    replay.assertFires(
        "backlogs",
        "{alertname='StillpointExpiryLagging',severity='warning'}",
        "{alertname='StillpointTrimLagging',severity='warning'}",
        "{alertname='StillpointTokenSweepLagging',severity='warning'}");
  }

  @Test
  void pagesOnceForOutageThatCausesBacklogs() throws Exception {
    growBacklogs();
    export("backend_up", MAIN, DOWN);
    replay.assertPages("backlogs-outage", "DatabaseDown");
  }

  @Test
  void warnsOnceOfStalledExpiry() throws Exception {
    export("ttl_lag_seconds", MUSIC, LAGGING);
    export("jobs_stalled", "queue='local'", RAISED);
    replay.assertFires("expiry-stalled", "{alertname='StillpointJobStalled',severity='warning'}");
  }

  @Test
  void warnsOnceOfFailingTrim() throws Exception {
    export("trim_lag_seconds", MUSIC, LAGGING);
    export("health_status", "check='change logs'", RAISED);
    replay.assertFires(
        "trim-failing",
        "{alertname='StillpointHealthCheckWarning',severity='warning',check='change logs'}");
  }

  private void growBacklogs() {
    export("placement", MUSIC + "," + MAIN, "1x55");
    export("ttl_lag_seconds", MUSIC, LAGGING);
    export("trim_lag_seconds", MUSIC, LAGGING);
    export("token_lag_seconds", "", LAGGING);
  }

  private void fillDisk(String labels) {
    export("disk_writable", labels, DOWN);
    export("health_status", "check='disk space'", FAILED);
  }

  private void failWrites() {
    export("backend_write_failures_total", MAIN, COUNTING);
    export("health_status", "check='writes'", RAISED);
    export("health_status", "check='timelines'", RAISED);
    failTable();
  }

  private void failTable() {
    export("table_failing", MUSIC + "," + MAIN, "_x6 1x39 stale");
    export("health_status", "check='tables'", RAISED);
  }

  private void export(String metric, String labels, String values) {
    replay.add("stillpoint_%s{job='stillpoint',instance='a',%s}".formatted(metric, labels), values);
  }
}
