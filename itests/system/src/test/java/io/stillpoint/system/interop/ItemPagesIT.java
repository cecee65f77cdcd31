package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.RawClient;
import io.stillpoint.system.kill.ServerProcess;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Browses and edits items in Chromium. The JSON in this class has single quotes. */
@Tag("interop")
@Tag("DEV-2")
class ItemPagesIT {
  private static final String DIGITS = "12345678901234567890123456789012345678";
  private static final String CONTENT =
      "document.querySelector('.editor > div').shadowRoot.querySelector('.cm-content')";
  private static final String ORDER =
      """
      'address':{'M':{'city':{'S':'Tallinn'},'floor':{'N':'3'}}},'paid':{'BOOL':true},
      'lines':{'L':[{'M':{'sku':{'S':'tea'},'price':{'N':'4.5'}}},{'M':{'sku':{'S':'cup'},'note':{'NULL':true}}}]}
      """;

  private static ServerProcess server;
  private static RawClient client;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    server = ServerProcess.startWith("--dev");
    client = new RawClient(server.endpoint());
    for (String table : List.of("Orders", "Samples")) {
      call(
          "CreateTable",
          table,
          "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],"
              + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]");
    }
    for (int i = 101; i <= 155; i++) {
      put("Orders", "order-" + i, ORDER);
    }
    browser = new Browser();
  }

  @AfterAll
  static void stop() {
    try {
      browser.close();
    } finally {
      server.close();
    }
  }

  @BeforeEach
  void followLink() throws Exception {
    browser.open(URI.create("about:blank"));
    browser.open(URI.create(server.awaitOutput("(http\\S+#sign-in=\\S+)")));
    browser.awaitText("Add item .*order-101 .*Items 1 to 50");
  }

  @AfterEach
  void checkForScriptErrorsAndPolicyViolations() {
    assertEquals(List.of(), browser.errors());
  }

  @Test
  @Tag("browser")
  void editsNestedItemByKeyboardAndKeepsPageAndFocus() throws Exception {
    browser.press("Table");
    // The stops are JSON, Open, Edit, Delete, Previous and Next.
    browser.keys(Keys.TAB.toString().repeat(6));
    browser.awaitFocus("Next");
    browser.keys(Keys.ENTER);
    browser.awaitText("Items 51 to 55");
    browser.chord(Keys.SHIFT, Keys.TAB.toString().repeat(3));
    browser.keys(Keys.DOWN, Keys.ENTER);
    browser.awaitElement(".editor:focus-within");
    browser.keys(Keys.DOWN, Keys.DOWN, Keys.END, Keys.ENTER, "\"zip\": " + DIGITS + ",");
    browser.screenshots("item-edit-nested");
    browser.keys(Keys.TAB, Keys.TAB, Keys.ENTER);

    browser.awaitText("Item saved.* zip " + DIGITS + " .*Items 51 to 55");
    browser.awaitFocus("Edit item 52");
    assertTrue(get("Orders", "order-152").contains("'zip':{'N':'" + DIGITS + "'}}}"));
    browser.screenshots("items-nested");
  }

  @Test
  void plainJsonKeepsTypesAndDigitsAcrossBothNotations() throws Exception {
    edit(
        "plain",
        "'__proto__':{'M':{'__proto__':{'N':'-0.%s'},'':{'S':'\\u202e\\n'}}},".formatted(DIGITS)
            + "'like':{'M':{'N':{'S':'1'}}},'list':{'L':[{'NULL':true},{'S':'7'},{'N':'1E+125'},{'M':{}}]}");
    assertTrue(editorText().contains("    '__proto__': -0." + DIGITS), editorText());
    browser.awaitText("saved as a map with the member \"N\"");
    browser.click("DynamoDB JSON");
    assertTrue(editorText().contains("'N': {'S': '1'}"), editorText());
    browser.click("Plain JSON");
    assertSavingChangesNothing("plain");
  }

  @Test
  void setsAndBinaryValuesStayInDynamoDbJson() throws Exception {
    edit("typed", "'deep':{'L':[{'NS':['1','" + DIGITS + "']},{'B':'AAE='},{'BS':['AA==']}]}");
    browser.awaitText("\"deep\" has a set or a binary value");
    browser.click("Plain JSON");
    assertSavingChangesNothing("typed");
  }

  @Test
  void reportsErrorsAtTheirLine() throws Exception {
    edit("bad", "'a':{'N':'1'}");
    assertRefused("{'id':'bad',\n'a':1\n'b':2}", "Line 3: Unexpected");
    assertRefused("{'id':'bad',\n'a':[", "Line 2: The JSON ends too early");
    assertRefused("{'id':'bad'}\n{}", "Line 2: Unexpected");
    assertRefused("{'id':'bad','m':{'a':1,\n'\\u0061':2}}", "Line 2: The name .a. appears twice");
    assertRefused("{'id':'bad',\n'a':" + DIGITS + "9}", "Line 2: .* 38 significant digits");
    assertRefused("{'id':'bad',\n'a':10e125}", "Line 2: .* magnitude");
    assertRefused("{\n'id':'other'}", "Line 2: A key cannot be changed");
    assertRefused("{\n'id':{'S':'bad'}}", "Line 2: The key .id. must be a string");
    browser.click("DynamoDB JSON");
    String start = "{'id':{'S':'bad'},\n'a':";
    assertRefused(start + "{'B':'?'}}", "Line 2: .* Base64");
    assertRefused(start + "{'S':'x','n':'1'}}", "Line 2: Expected one type");
    assertRefused(start + "{'NS':['10',\n'1.0e1']}}", "Line 3: The set has this value already");
    browser.screenshots("item-edit-error");

    browser.keys(Keys.ESCAPE);
    browser.awaitFocus("Cancel");
    assertTrue(get("Samples", "bad").contains("'a':{'N':'1'}"));
  }

  @Test
  void conflictKeepsTheEditedText() throws Exception {
    edit("raced", "'a':{'N':'1'}");
    put("Samples", "raced", "'a':{'N':'2'}");
    assertRefused("{'id':'raced','a':3}", "changed or deleted since you opened it");
    assertEquals("{'id':'raced','a':3}", editorText());
  }

  @Test
  void backRestoresQueryAndPage() throws Exception {
    browser.click("Next");
    browser.awaitText("Items 51 to 55");
    browser.type("[name=key0]", "order-107" + Keys.ENTER);
    browser.awaitText("order-107 .*Items 1 to 1 ");
    browser.click("Tables");
    browser.awaitElement("a.name");

    browser.run("history.back()");
    browser.awaitText("Add item .*order-107 .*Items 1 to 1 ");
    assertEquals("order-107", browser.run("return document.querySelector('[name=key0]').value"));
    browser.run("history.back()");
    browser.awaitText("Items 51 to 55");
  }

  @Test
  void signingOutForgetsQueries() throws Exception {
    browser.type("[name=key0]", "order-107" + Keys.ENTER);
    browser.awaitText("Items 1 to 1 ");
    browser.click("Sign out");
    browser.awaitText("Sign in to read items");
    String kept = browser.run("return JSON.stringify([history.state, sessionStorage])").toString();
    assertFalse(kept.contains("order-107"), kept);
    browser.type("[name=token]", server.awaitOutput("#sign-in=(\\S+)") + Keys.ENTER);
    browser.awaitText("Items 1 to 50");
  }

  @Test
  void typingOverColoredTextReplacesIt() throws Exception {
    edit("retyped", "'word':{'S':'old'}");
    browser.keys(Keys.DOWN, Keys.END, Keys.LEFT.toString().repeat("'retyped',".length()));
    browser.chord(Keys.SHIFT, Keys.DOWN.toString().repeat(3));
    browser.keys("\"retyped\",\"word\":42}");
    browser.chord(Keys.CONTROL, Keys.ENTER);
    browser.awaitText("Item saved");
    assertTrue(get("Samples", "retyped").contains("'word':{'N':'42'}"));
    // Chromium may try to keep the old color; see docs/known-problems.md.
    browser.errors().forEach(error -> assertTrue(error.contains("inline style"), error));
  }

  @Test
  void newRunReplacesRunningOne() throws Exception {
    browser.run(
        """
        const forward = fetch;
        const late = { ok: true, json: () => ({ TableName: 'Orders', Items: [{ id: { S: 'outdated' } }] }) };
        fetch = (url, init) => init.body?.includes('slow')
          ? new Promise((resolve) => window.respond = () => resolve(late)) : forward(url, init);
        """);
    browser.type("[name=key0]", "slow" + Keys.ENTER);
    browser.type("[name=key0]", "order-109" + Keys.ENTER);
    browser.awaitText("order-109 .*Items 1 to 1 ");
    browser.run("respond()");
    assertFalse(browser.text().contains("outdated"));
  }

  private static void edit(String id, String attributes) throws Exception {
    put("Samples", id, attributes);
    browser.type("[name=statement]", "SELECT * FROM Samples WHERE id = '" + id + "'");
    browser.chord(Keys.CONTROL, Keys.ENTER);
    browser.awaitText("Items 1 to 1 ");
    browser.click("Edit item 1");
    browser.awaitElement(".editor:focus-within");
  }

  private static String editorText() {
    return browser.run("return " + CONTENT + ".innerText").toString().replace('"', '\'');
  }

  private static void assertSavingChangesNothing(String id) throws Exception {
    String before = get("Samples", id);
    browser.click("Save");
    browser.awaitText("Item saved");
    assertEquals(before, get("Samples", id));
  }

  private static void assertRefused(String json, String error) throws Exception {
    browser.run(CONTENT + ".focus()");
    browser.replaceText(json.replace('\'', '"'));
    browser.chord(Keys.CONTROL, Keys.ENTER);
    browser.awaitText(error);
  }

  private static void put(String table, String id, String attributes) throws Exception {
    call("PutItem", table, "'Item':{'id':{'S':'" + id + "'}," + attributes + "}");
  }

  private static String get(String table, String id) throws Exception {
    return call("GetItem", table, "'Key':{'id':{'S':'" + id + "'}}");
  }

  private static String call(String operation, String table, String members) throws Exception {
    String request = "{'TableName':'" + table + "'," + members + "}";
    HttpResponse<String> response = client.send(operation, request.replace('\'', '"'));
    assertEquals(200, response.statusCode(), response.body());
    return response.body().replace('"', '\'');
  }
}
