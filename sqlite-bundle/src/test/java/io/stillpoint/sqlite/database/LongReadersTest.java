package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.error.InternalException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteErrorCode;

/** Tests which errors of a long read are fatal to the database. */
@Tag("LITE-5")
class LongReadersTest {
  @TempDir Path folder;

  @Test
  void copyFailsDatabaseOnlyOnCorruption() throws Exception {
    Path file = folder.resolve("t.db");
    Connection.openWriter(file).close();
    List<Integer> reported = new ArrayList<>();
    LongReaders readers =
        new LongReaders(file, text -> text, e -> reported.add(SqliteErrors.code(e)));
    for (SQLiteErrorCode code :
        List.of(
            SQLiteErrorCode.SQLITE_FULL,
            SQLiteErrorCode.SQLITE_IOERR,
            SQLiteErrorCode.SQLITE_CORRUPT)) {
      LongReader copier = readers.openForCopy();
      assertThrows(
          InternalException.class,
          () ->
              copier.run(
                  "t",
                  connection -> {
                    throw new SQLException("on purpose", null, code.code);
                  }));
    }
    assertEquals(List.of(SQLiteErrorCode.SQLITE_CORRUPT.code), reported);
  }
}
