package io.stillpoint.launcher.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.server.config.DatabaseSettings;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("OPS-26")
class HomeDatabaseTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          postgres://app@db/tables | postgres | database=tables, host=db, instance=main, port=5432, user=app
          postgresql://a%40b+c@d_1,[::1]:6432/caf%C3%A9 | postgres | database=café, host=d_1,::1, instance=main, port=5432,6432, user=a@b+c
          postgres://[fe80::1%25eth0]/t?sslmode=require&instance=pg | postgres | database=t, host=fe80::1%eth0, instance=pg, port=5432, sslMode=require
          mongodb://a:1,[::1]/t?replicaSet=r%26s&slots=2&tls=true | mongodb | database=t, instance=main, slots=2, uri=mongodb://a:1,[::1]/?replicaSet=r%26s&tls=true
          mongodb+srv://app@a.b.org/t?authSource=x | mongodb | authDatabase=x, database=t, instance=main, uri=mongodb+srv://a.b.org, user=app
          cassandra://a,[::1]:1/t?localDatacenter=dc | cassandra | contactPoints=a,[::1]:1, instance=main, keyspace=t, localDatacenter=dc
          """)
  void turnsUrlIntoSettings(String url, String backend, String settings) throws Exception {
    HomeDatabase home = HomeDatabase.parse(url, Optional.empty());
    assertEquals("io.stillpoint." + backend, home.pid());
    assertEquals("{" + settings + "}", new TreeMap<>(home.settings()).toString());
  }

  @Test
  void passesNoSettingOfMongoDbToItsDriver() {
    assertEquals(
        io.stillpoint.mongodb.Settings.SCHEMA.describe().stream()
            .map(setting -> setting.key())
            .collect(Collectors.toSet()),
        DatabaseSettings.MONGODB_KEYS);
  }
}
