package io.stillpoint.launcher;

import io.stillpoint.backup.config.BackupSettings;
import io.stillpoint.console.web.AdminSettings;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.support.config.SettingsPage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generates docs/operating/settings.md. It is here because this module sees every bundle. */
@Tag("OPS-5")
class SettingsReferenceTest {
  private static final String COMMAND =
      "mvn -ntp package -pl runtime/launcher -am -Dtest=SettingsReferenceTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false";

  private static final String INTRODUCTION =
      """
      Each file in the data folder's `etc/` has lines of the form `key=value`, in the syntax of Java properties files and
      UTF-8. `${env:NAME}` inserts an environment variable, and `${stillpoint.data}` the data folder. A secret is always
      a reference, `file:PATH` or `env:NAME`. Replace a word in angle brackets with a name of your choice.
      A file that uses an unset variable is refused, unless it gives a default, as in `${env:NAME:-default}`.

      The server [checks and applies](configuration.md) a change while it runs, unless the key's row says otherwise. In
      `stillpoint.cfg` and `io.stillpoint.http.cfg`, an empty value does not select the default; in the other files it does.
      """;

  @Test
  void pageMatchesTheDeclarations() throws IOException {
    new SettingsPage("Settings", COMMAND)
        .paragraph(INTRODUCTION)
        .heading("Server")
        .paragraph("`etc/stillpoint.cfg`. In a pattern, `*` matches any characters.")
        .table(EngineSettings.SCHEMA)
        .heading("HTTP endpoint")
        .paragraph("`etc/io.stillpoint.http.cfg`. See also [Security](security.md).")
        .table(io.stillpoint.http.config.Settings.SCHEMA)
        .heading("Admin listener")
        .paragraph("`etc/io.stillpoint.admin.cfg`. See also [The web console](console.md).")
        .table(AdminSettings.SCHEMA)
        .heading("Backups")
        .paragraph("`etc/io.stillpoint.backup.cfg`. See also [Backups](backups.md).")
        .table(BackupSettings.SCHEMA)
        .heading("SQLite")
        .paragraph(instanceFile("sqlite"))
        .table(io.stillpoint.sqlite.Settings.SCHEMA)
        .heading("PostgreSQL")
        .paragraph(instanceFile("postgres"))
        .table(io.stillpoint.postgres.Settings.SCHEMA)
        .heading("MongoDB")
        .paragraph(instanceFile("mongodb"))
        .table(io.stillpoint.mongodb.Settings.SCHEMA)
        .heading("Cassandra")
        .paragraph(instanceFile("cassandra"))
        .table(io.stillpoint.cassandra.Settings.SCHEMA)
        .verify(Path.of("../../docs/operating/settings.md"));
  }

  private static String instanceFile(String backend) {
    return "`etc/io.stillpoint.%s-NAME.cfg`, one file for each [instance](../backends/%1$s.md)."
        .formatted(backend);
  }
}
