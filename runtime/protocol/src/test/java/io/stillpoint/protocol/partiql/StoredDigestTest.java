package io.stillpoint.protocol.partiql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.StatementRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Fixes the beginnings of the digests that 0.2.0 stores with request tokens. They depend on how the
 * parser numbers a statement's values. If one changes, a retry across an upgrade is refused.
 */
@Tag("DDB-4")
class StoredDigestTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          95940e33 | INSERT INTO tab VALUE {'h': ?, 'm': {'l': [1, -2.50, TRUE, NULL]}, 's': <<'b', 'a'>>}
          c48c8c4e | UPDATE tab SET v = v + 1, w = 'x' REMOVE y[0] WHERE h = ? AND v < 10
          5a74667d | UPDATE tab SET l = list_append(l, [1]) SET c = if_not_exists(c, 0) WHERE h = ?
          1d16e6c6 | UPDATE tab SET s = set_add(s, <<1>>) SET t = set_delete(t, <<'a'>>) WHERE h = ?
          c41c0078 | UPDATE tab SET m['k'] = -1 WHERE h = ? AND a IS NOT MISSING AND b IS NULL AND c = 2
          b4a512cd | FROM tab WHERE h = ? AND v = 1 SET v = 2
          27fd9ec9 | DELETE FROM tab WHERE h = ? AND (v BETWEEN 1 AND 2 OR NOT v IN [3, 4]) AND w IS STRING
          b41e0ee0 | DELETE FROM tab WHERE 'a' <= v AND h = ? AND attribute_exists(w) = TRUE
          b16a7d34 | EXISTS(SELECT * FROM tab WHERE h = ? AND begins_with(v, 'a') AND size(w) > 0)
          f6ff34b8 | EXISTS(SELECT v FROM tab WHERE h = ? AND attribute_type(v, 'N') AND contains(w, 1))
          """)
  void computesTheDigestOfThePreviousRelease(String digest, String text) {
    List<Json.Obj> parameters = List.of(new Json.Obj(Map.of("S", new Json.Str("key"))));
    BoundStatement statement =
        new StatementCache().bind(new StatementRequest(text, parameters, true, false));
    assertEquals(digest, statement.digest().slice(0, 4).hex());
  }
}
