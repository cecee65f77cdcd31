package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * Adds a synchronous standby to the settings of running servers, and later promotes it. The former
 * primary returns ready for writes, and must get none.
 */
@Tag("kills")
@Tag("PG-11")
class OnlyPostgresIT extends OneDatabaseScenario {
  private ReplicatedPair pair;

  @BeforeEach
  void startDatabase() throws Exception {
    pair = ReplicatedPair.startSynchronous();
  }

  @AfterEach
  void stopDatabase() throws Exception {
    pair.close();
  }

  @Override
  String instanceFile() {
    return "io.stillpoint.postgres-only.cfg";
  }

  @Override
  List<String> instanceConfig() {
    return config("localhost", Integer.toString(pair.primary().port()));
  }

  private static List<String> config(String hosts, String ports) {
    return List.of(
        "instance=" + INSTANCE,
        "host=" + hosts,
        "port=" + ports,
        "database=postgres",
        "user=postgres",
        "sslMode=disable");
  }

  @Override
  void beforeKills(Path data) throws Exception {
    Files.write(
        data.resolve("etc").resolve(instanceFile()),
        config("localhost,localhost", pair.primary().port() + "," + pair.standby().port()));
    Workloads.await(
        "the server uses both hosts",
        () ->
            Files.readString(data.resolve("log/stillpoint.log"))
                .contains("Instance " + INSTANCE + " has moved from"));
    steps.log("standby added");
  }

  @Override
  void killNode() throws Exception {
    pair.primary().crash();
    pair.promote();
  }

  @Override
  void restartNode() throws Exception {
    pair.primary().start();
    pair.primary().configure("synchronous_standby_names", "");
  }

  /** The crash has reset the statistics. A session reports its counts at the latest as it ends. */
  @Override
  void afterLoad() throws Exception {
    assertEquals(
        List.of("0"),
        pair.primary()
            .query(
                "SELECT count(*) FROM pg_stat_user_tables WHERE n_tup_ins + n_tup_upd + n_tup_del > 0"),
        "the tables that were written on the former primary");
    // Health warns for as long as a former primary runs.
    pair.primary().crash();
  }
}
