package io.stillpoint.system.security;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A request that combines one of the largest items with one of the longest expressions. The item
 * has the attributes {@code l} and {@code m}; the expression repeats one term as often as it fits.
 * JSON has single quotes.
 *
 * @param table {@link #PLAIN} or {@link #INDEXED}
 */
record Amplifier(Shape shape, Term term, Carrier carrier, String table) {
  static final String PLAIN = "plain";

  /** Has a stream, and the most indexes that project all attributes. */
  static final String INDEXED = "indexed";

  /** The items that a batch, transaction or page reads. */
  static final int ITEMS = 3;

  private static final int ITEM_SIZE = 390_000;
  private static final int MAX_EXPRESSION = 4096;
  private static final int MAX_OPERATORS = 300;
  private static final String LONG_NAME = "n".repeat(60_000);

  /** Values that are expensive for their DynamoDB size. */
  enum Shape {
    NUMBERS,
    EMPTY_STRINGS,
    EMPTY_MAPS,
    HUGE_NUMBERS,
    NESTED_LISTS,
    LIST_OF_SETS,
    TEXT,
    BINARY,
    NUMBER_SET,
    WIDE_MAP;

    /** Returns a value of at most this size. */
    String value(int size) {
      return switch (this) {
        case NUMBERS -> list(size / 3, "{'N':'1'}");
        case EMPTY_STRINGS -> list(size, "{'S':''}");
        case EMPTY_MAPS -> list(size / 4, "{'M':{}}");
        case HUGE_NUMBERS -> list(size / 15, "{'N':'1E125'}");
        case NESTED_LISTS -> list(size / 4_900, list(4_890, "{'S':''}"));
        case LIST_OF_SETS -> list(size / 4, "{'BS':['AAAA']}");
        case TEXT -> "{'S':'" + "a".repeat(size) + "'}";
        case BINARY -> "{'B':'" + "AAAA".repeat(size / 3) + "'}";
        case NUMBER_SET -> "{'NS':[" + join(size / 4, ",", i -> "'" + i + "'") + "]}";
        case WIDE_MAP -> "{'M':{" + join(size / 9, ",", i -> "'k" + i + "':{'S':''}") + "}}";
      };
    }

    /** Returns a value for which a search of {@link #value} fails as late as possible. */
    String nearMiss(int size) {
      return switch (this) {
        case TEXT -> "{'S':'" + "a".repeat(size) + "b'}";
        case BINARY -> "{'B':'" + "AAAA".repeat(size / 3) + "AAAB'}";
        case LIST_OF_SETS -> "{'BS':[" + "'" + "AAAA".repeat(size / 3) + "']}";
        default -> "{'N':'-1'}";
      };
    }

    private static String list(int count, String element) {
      return "{'L':[" + join(count, ",", i -> element) + "]}";
    }
  }

  enum Clause {
    UPDATE,
    CONDITION,
    PROJECTION
  }

  /**
   * A part of an expression, in which {@code $} stands for its position. {@code :v} is a value like
   * {@code l}, {@code :miss} a near miss, and {@code #n} a very long name.
   */
  enum Term {
    APPEND(Clause.UPDATE, "a$=list_append(l,l)"),
    COPY(Clause.UPDATE, "a$=l"),
    COPY_ELEMENT(Clause.UPDATE, "a$=l[0]"),
    COPY_INTO_LIST(Clause.UPDATE, "l[$]=m"),
    DEFAULT(Clause.UPDATE, "a$=if_not_exists(x,l)"),
    ASSIGN(Clause.UPDATE, "a$=:v"),
    ASSIGN_SMALL(Clause.UPDATE, "a$=:small"),
    CONTAINS(Clause.CONDITION, "contains(l,:miss)"),
    CONTAINS_OTHER(Clause.CONDITION, "contains(l,m)"),
    COMPARE(Clause.CONDITION, "l<>:v"),
    COMPARE_ELEMENT(Clause.CONDITION, "l[0]=:miss"),
    COMPARE_VALUES(Clause.CONDITION, ":v<>:v"),
    NAME(Clause.CONDITION, "#n=:miss"),
    SELECT_ELEMENT(Clause.PROJECTION, "l[$]"),
    SELECT_NAME(Clause.PROJECTION, "#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n.#n");

    final Clause clause;
    private final String text;

    Term(Clause clause, String text) {
      this.clause = clause;
      this.text = text;
    }
  }

  /** The kind of request that has the expression. */
  enum Carrier {
    SINGLE,
    TRANSACTION,
    SCAN,
    /** Of an index that projects only keys, which makes errors list the attributes. */
    QUERY,
    PARTIQL
  }

  static Amplifier random(Random random) {
    return new Amplifier(
        pick(Shape.values(), random),
        pick(Term.values(), random),
        pick(Carrier.values(), random),
        random.nextInt(4) == 0 ? INDEXED : PLAIN);
  }

  private static <T> T pick(T[] choices, Random random) {
    return choices[random.nextInt(choices.length)];
  }

  /** Returns the body of the PutItem request for one of the {@link #ITEMS}. */
  String put(int key) {
    // The indexed table would take many seconds to store the largest items.
    int size = table.equals(INDEXED) ? ITEM_SIZE / 40 : ITEM_SIZE;
    return "{'TableName':'%s','Item':{'k':{'N':'%d'},'g':{'N':'0'},'l':%s,'m':%s}}"
        .formatted(table, key, shape.value(size * 12 / 13), shape.nearMiss(size / 14));
  }

  /** Returns how many times the request may have to read its input: once for each comparison. */
  int passes() {
    return term.clause == Clause.CONDITION ? terms().size() : 1;
  }

  String operation() {
    boolean writes = term.clause == Clause.UPDATE;
    return switch (carrier) {
      case PARTIQL -> "ExecuteStatement";
      case TRANSACTION ->
          term.clause == Clause.PROJECTION ? "TransactGetItems" : "TransactWriteItems";
      case SINGLE -> term.clause == Clause.PROJECTION ? "GetItem" : "UpdateItem";
      case SCAN -> writes ? "UpdateItem" : "Scan";
      case QUERY -> writes ? "UpdateItem" : "Query";
    };
  }

  /** Returns the request's body. Requests for different keys do not wait for each other. */
  String body(int key) {
    String target = "'TableName':'" + table + "','Key':{'k':{'N':'%d'}},";
    return switch (operation()) {
      case "ExecuteStatement" -> statement(key);
      case "TransactGetItems", "TransactWriteItems" -> {
        String action = List.of("Update", "ConditionCheck", "Get").get(term.clause.ordinal());
        IntFunction<String> item =
            i -> "{'" + action + "':{" + target.formatted(key + i) + expression("Condition") + "}}";
        yield "{'TransactItems':[" + join(ITEMS, ",", item) + "]}";
      }
      case "Scan" -> "{'TableName':'" + table + "'," + expression("Filter") + "}";
      case "Query" ->
          "{'TableName':'%s','IndexName':'keys','KeyConditionExpression':'g=:zero',%s}"
              .formatted(table, expression("Filter"));
      default -> "{" + target.formatted(key) + expression("Condition") + "}";
    };
  }

  private List<String> terms() {
    // Each term of a condition is followed by an operator.
    int count = Math.min(MAX_OPERATORS / 2, MAX_EXPRESSION / (term.text.length() + 4));
    if (term.clause != Clause.CONDITION) {
      count = Math.min(MAX_OPERATORS, MAX_EXPRESSION / (term.text.length() + 3));
    }
    return IntStream.range(0, count).mapToObj(i -> term.text.replace("$", "" + i)).toList();
  }

  private String clause() {
    return switch (term.clause) {
      case UPDATE -> "SET " + String.join(",", terms());
      case CONDITION -> String.join(" OR ", terms());
      case PROJECTION -> String.join(",", terms());
    };
  }

  private String expression(String conditionKind) {
    String kind = List.of("Update", conditionKind, "Projection").get(term.clause.ordinal());
    List<String> used =
        List.of(":v", ":small", ":miss", ":zero").stream()
            .filter(name -> name.equals(":zero") ? isQuery() : term.text.contains(name))
            .map(name -> "'" + name + "':" + value(name))
            .toList();
    return "'%sExpression':'%s'".formatted(kind, clause())
        + (used.isEmpty() ? "" : ",'ExpressionAttributeValues':{" + String.join(",", used) + "}")
        + (term.text.contains("#n")
            ? ",'ExpressionAttributeNames':{'#n':'" + LONG_NAME + "'}"
            : "");
  }

  private boolean isQuery() {
    return operation().equals("Query");
  }

  private String value(String placeholder) {
    return switch (placeholder) {
      case ":v" -> shape.value(ITEM_SIZE * 12 / 13);
      case ":small" -> shape.value(1_300);
      case ":miss" -> shape.nearMiss(ITEM_SIZE / 2);
      default -> "{'N':'0'}";
    };
  }

  /** PartiQL has no placeholders that can be repeated, so the other attribute stands for each. */
  private String statement(int key) {
    String clause = clause().replaceAll(":\\w+|#n", "m");
    String text =
        switch (term.clause) {
          case UPDATE -> "UPDATE %s %s WHERE k=%d".formatted(table, clause, key);
          case CONDITION -> "SELECT k FROM %s WHERE k=%d AND (%s)".formatted(table, key, clause);
          case PROJECTION -> "SELECT %s FROM %s WHERE k=%d".formatted(clause, table, key);
        };
    return "{'Statement':'" + text + "'}";
  }

  static String join(int count, String separator, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(separator));
  }
}
