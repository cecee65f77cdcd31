package io.stillpoint.protocol.partiql;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * PartiQL's reserved words: most of SQL-92's, and its own. They differ from those of expressions,
 * so a statement can name {@code status} without quotes, but not {@code inner}.
 */
final class Keywords {
  /** A reserved word in its usual spelling. */
  record Word(Token.Kind kind, String spelling) {}

  private static final String KEYWORDS =
      """
      ABSOLUTE ACTION ADD ALL ALLOCATE ALTER ANY ARE ASSERTION AUTHORIZATION AVG BAG BEGIN BIT
      BIT_LENGTH BLOB BOOLEAN CASCADE CASCADED CASE CAST CATALOG CHARACTER CHARACTER_LENGTH
      CHAR_LENGTH CHECK CLOB CLOSE COALESCE COLLATE COLLATION COLUMN COMMIT CONFLICT CONNECT
      CONNECTION CONSTRAINT CONSTRAINTS CONTINUE CONVERT CORRESPONDING COUNT CREATE CROSS CURRENT
      CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP CURRENT_USER CURSOR DATE DATE_ADD DATE_DIFF
      DEALLOCATE DECIMAL DECLARE DEFAULT DEFERRABLE DEFERRED DELETE DESCRIBE DESCRIPTOR DIAGNOSTICS
      DISCONNECT DISTINCT DO DOMAIN DOUBLE DROP ELSE END ESCAPE EXCEPTION EXEC EXECUTE EXISTS
      EXTERNAL EXTRACT FETCH FIRST FLOAT FOREIGN FOUND FROM FULL GET GLOBAL GO GOTO GRANT GROUP
      HAVING IDENTITY IMMEDIATE INDEX INDICATOR INITIALLY INNER INPUT INSENSITIVE INSERT INTEGER
      INTERVAL INTO ISOLATION JOIN KEY LANGUAGE LAST LEFT LET LEVEL LIMIT LIST LOCAL LOWER MATCH MAX
      MIN MODIFIED MODULE NAMES NATIONAL NATURAL NCHAR NEW NEXT NO NOTHING NULLIF NUMERIC
      OCTET_LENGTH OF OLD ON ONLY OPEN OPTION ORDER OUTER OUTPUT OVERLAPS PAD PARTIAL PIVOT POSITION
      PRECISION PREPARE PRESERVE PRIMARY PRIOR PRIVILEGES PROCEDURE PUBLIC READ REAL REFERENCES
      RELATIVE REMOVE RESTRICT RETURNING REVOKE RIGHT ROLLBACK ROWS SCHEMA SCROLL SECTION SELECT
      SESSION SESSION_USER SET SEXP SIZE SMALLINT SOME SPACE SQL SQLCODE SQLERROR SQLSTATE STRING
      STRUCT SUBSTRING SUM SYMBOL SYSTEM_USER TABLE TEMPORARY THEN TIME TIMESTAMP TO TRANSACTION
      TRANSLATE TRANSLATION TRIM TUPLE UNIQUE UNKNOWN UNPIVOT UPDATE UPPER USAGE USER USING VALUE
      VALUES VARYING VIEW WHEN WHENEVER WHERE WITH WORK WRITE ZONE
      """;

  private static final Map<String, String> ABBREVIATIONS =
      Map.of(
          "BOOL", "BOOLEAN",
          "CHAR", "CHARACTER",
          "DEC", "DECIMAL",
          "INT", "INTEGER",
          "VARCHAR", "CHARACTER VARYING");

  /** For the first word of each pair that forms one token, the words that can complete it. */
  private static final Map<String, Set<String>> PAIRS =
      Map.ofEntries(
          Map.entry("NOT", Set.of("IN", "BETWEEN", "LIKE")),
          Map.entry("IS", Set.of("NOT")),
          Map.entry("UNION", Set.of("ALL")),
          Map.entry("EXCEPT", Set.of("ALL")),
          Map.entry("INTERSECT", Set.of("ALL")),
          Map.entry("CHARACTER", Set.of("VARYING")),
          Map.entry("DOUBLE", Set.of("PRECISION")),
          Map.entry("INSERT", Set.of("INTO")),
          Map.entry("ON", Set.of("CONFLICT")),
          Map.entry("DO", Set.of("NOTHING")),
          Map.entry("ALL", Set.of("OLD", "NEW")),
          Map.entry("MODIFIED", Set.of("OLD", "NEW")));

  private static final Map<String, Word> WORDS = new HashMap<>();

  static {
    reserve(Token.Kind.KEYWORD, KEYWORDS);
    reserve(Token.Kind.OPERATOR, "AND BETWEEN EXCEPT IN INTERSECT IS LIKE NOT OR UNION");
    reserve(Token.Kind.SEPARATOR, "AS ASC AT BY DESC FOR");
    reserve(Token.Kind.CONSTANT, "FALSE MISSING NULL TRUE");
    ABBREVIATIONS.forEach((word, full) -> WORDS.put(word, new Word(Token.Kind.KEYWORD, full)));
  }

  private Keywords() {}

  private static void reserve(Token.Kind kind, String words) {
    for (String word : words.replace('\n', ' ').strip().split(" ", -1)) {
      WORDS.put(word, new Word(kind, word));
    }
  }

  /** Looks up a word in any case. Returns null if it is not reserved. */
  static @Nullable Word find(String word) {
    return WORDS.get(word.toUpperCase(Locale.ROOT));
  }

  static boolean formPair(String first, String second) {
    return PAIRS.getOrDefault(first, Set.of()).contains(second);
  }
}
