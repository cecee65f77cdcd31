package io.stillpoint.protocol.partiql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.amazon.ion.system.IonSystemBuilder;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.partiql.lang.syntax.LexerException;
import org.partiql.lang.syntax.ParserException;
import org.partiql.lang.syntax.SqlParser;

/**
 * Damages statements, and compares our syntax errors with those of the PartiQL release whose
 * wording DynamoDB has. The seed is fixed, because rare statements break that release.
 */
@Tag("DDB-7")
class SyntaxErrorFuzzTest {
  private static final String VALID = "valid";
  private static final String CRASHED = "crashed";
  private static final String PREFIX = "Statement wasn't well formed, can't be processed: ";
  private static final List<String> STATEMENTS =
      """
      SELECT a , m . b [ 0 ] FROM "t" . i WHERE h IN [ 'a' , ? ] AND r >= - 1.5e3 ORDER BY h DESC , r ;
      SELECT * FROM t WHERE NOT ( size ( m ) > 1 OR f ( h , 'it''s' ) ) AND m IS NOT NULL AND x NOT IN ( 1 )
      SELECT DISTINCT a AS b , c . * FROM t x AT y BY z LEFT OUTER JOIN u ON a = b , v LET 1 AS w LIMIT 1
      SELECT VALUE count ( * ) FROM ( t CROSS JOIN u ) GROUP PARTIAL BY a GROUP AS g HAVING sum ( ALL a ) != 1
      PIVOT a AT b FROM UNPIVOT t WHERE a LIKE 'b' ESCAPE 'c' UNION ALL VALUES ( 1 , 2 ) , ( @ a || b )
      INSERT INTO t VALUE { 'h' : ? , 'm' : { 'a' : [ .5 , TRUE , MISSING ] } , 's' : << 1 , + 2 >> }
      INSERT INTO t VALUE 1 AT 2 ON CONFLICT WHERE a DO NOTHING RETURNING ALL NEW a . b
      UPDATE t SET v = g ( v , 0 ) + 1 , s [ 1 ] = 2 REMOVE g WHERE h = ? RETURNING MODIFIED NEW *
      FROM t WHERE h = 1 SET a = 1 /* c */ REMOVE b . c
      DELETE FROM t WHERE v BETWEEN 1 AND 9 RETURNING ALL OLD *
      EXISTS ( SELECT * FROM t WHERE CASE a WHEN 1 THEN 2 ELSE CAST ( a AS DECIMAL ( 1 , 2 ) ) END )
      trim ( both 'a' FROM b ) % extract ( year FROM date_add ( day , 1 , DATE '2020-01-02' ) )
      substring ( a , 1 ) IS CHARACTER VARYING ( 3 ) OR TIME ( 3 ) WITH TIME ZONE '01:02:03'
      CREATE INDEX ON t ( a , b . c )
      DROP INDEX i ON t
      EXEC p 1 , 2
      """
          .lines()
          .toList();
  private static final List<String> FRAGMENTS =
      words(String.join(" ", STATEMENTS) + " TABLE user INNER INT bag # ^ | 1e -- é");

  /** Our REMOVE takes several paths. */
  private static final Pattern EXTENSION = Pattern.compile("REMOVE .*,");

  private final SqlParser reference = new SqlParser(IonSystemBuilder.standard().build());

  @Test
  void reportsTheSameFirstErrorAsTheReferenceParser() {
    long seed = Long.getLong("stillpoint.seed", 1);
    System.out.println("SyntaxErrorFuzzTest: -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      String statement = damage(pick(STATEMENTS, random), random);
      String expected = normalize(referenceOutcome(statement));
      String actual = normalize(outcome(statement));
      if (!expected.equals(actual)
          && !expected.equals(CRASHED)
          && !EXTENSION.matcher(statement).find()) {
        differences.add(statement + "\n  expected: " + expected + "\n  actual: " + actual + "\n");
      }
    }
    assertEquals(List.of(), differences);
  }

  private static String outcome(String statement) {
    try {
      new ExpressionParser(new Tokens(statement)).statement();
      return VALID;
    } catch (ServiceException e) {
      return String.valueOf(e.getMessage()).substring(PREFIX.length());
    }
  }

  private String referenceOutcome(String statement) {
    try {
      reference.parseExprNode(statement);
      return VALID;
    } catch (LexerException | ParserException e) {
      return e.getMessage();
    } catch (IllegalArgumentException | IllegalStateException e) {
      return CRASHED;
    }
  }

  /** Removes the details in which DynamoDB or our parser deliberately differs. */
  private static String normalize(String message) {
    return message
        .replace("after CAST", "after cast")
        // Lowering refuses these aliases of a join or a wildcard.
        .replaceFirst("^Unsupported syntax for [A-Z_]+$", VALID)
        // After SUBSTRING's second argument, the reference names that argument's type by mistake.
        .replaceFirst(
            "^Expected (ATOM|UNARY|BINARY|PATH|CALL|LIST|PARAMETER)$", "Expected RIGHT_PAREN")
        .replaceFirst("Keyword \\S+ only", "Keyword only");
  }

  private static String damage(String statement, Random random) {
    List<String> words = new ArrayList<>(words(statement));
    for (int edits = random.nextInt(3); edits > 0 && !words.isEmpty(); edits--) {
      int at = random.nextInt(words.size());
      switch (random.nextInt(4)) {
        case 0 -> words.remove(at);
        case 1 -> words.add(at, pick(FRAGMENTS, random));
        case 2 -> words.set(at, pick(FRAGMENTS, random));
        default -> words.subList(at, words.size()).clear();
      }
    }
    return String.join(" ", words);
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
