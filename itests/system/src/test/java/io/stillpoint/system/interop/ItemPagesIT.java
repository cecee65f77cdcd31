package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.RawClient;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

  @TempDir Path files;

  private static ServerProcess server;
  private static RawClient client;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    server = ServerProcess.startWith("--dev");
    client = new RawClient(server.endpoint());
    // The page opens the first table, so all other names sort after this one.
    createTable("Orders");
    createTable("Samples");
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
  void listsRequestsOfClientsWithTheirErrors() throws Exception {
    client.send("GetItem", "{\"TableName\":\"Orders\",\"Key\":{\"<b>\":{\"S\":\"a\"}}}");
    browser.click("Monitor");
    browser.click("Requests");
    browser.awaitText("Duration .{1,12} GetItem Orders ValidationException: \\w.* PutItem \\w+ OK");
    assertFalse(browser.text().contains("ExecuteStatement"), "the console's own request");
    browser.screenshots("requests");
    browser.run("document.querySelector('[type=checkbox]').click()");
    browser.awaitText("^(?!.* OK ).*ValidationException");
  }

  @Test
  @Tag("browser")
  void editsNestedItemByKeyboardAndKeepsPageAndFocus() throws Exception {
    browser.press("Table");
    // The stops are JSON, two boxes, Open, Edit, Previous and Next.
    browser.keys(Keys.TAB.toString().repeat(7));
    browser.awaitFocus("Next");
    browser.keys(Keys.ENTER);
    browser.awaitText("Items 51 to 55");
    browser.chord(Keys.SHIFT, Keys.TAB.toString().repeat(2));
    browser.keys(Keys.DOWN, Keys.ENTER);
    browser.awaitElement(".editor:focus-within");
    browser.keys(Keys.DOWN, Keys.DOWN, Keys.END, Keys.ENTER, "\"zip\": " + DIGITS + ",");
    browser.screenshots("item-edit-nested");
    browser.keys(Keys.TAB, Keys.TAB, Keys.ENTER);

    browser.awaitText("Item saved.* zip: " + DIGITS + ".*Items 51 to 55");
    browser.awaitFocus("Edit item 52");
    assertTrue(get("Orders", "order-152").contains("'zip':{'N':'" + DIGITS + "'}}}"));
    browser.screenshots("items-nested");
  }

  @Test
  @Tag("browser")
  void importsFileAddsIndexQueriesItAndDownloadsResult() throws Exception {
    createTable("People");
    visit("People", "No item matches");
    String ada = "1,Oslo,'=1+1," + DIGITS + "\r\n";
    importFile(
        Files.writeString(files.resolve("in.csv"), "id,city,note,score\r\n" + ada + "2,Rome,,\r\n"),
        "Imported 2 of 2 items");

    browser.click("Change table");
    browser.type("[name=index-name]", "ByCity");
    browser.type("[name=index-HASH]", "city" + Keys.ENTER);
    browser.select("index", "ByCity");
    browser.type("[name=key0]", "Oslo" + Keys.ENTER);
    browser.awaitText("Oslo =1\\+1 .*Items 1 to 1 ");
    assertEquals(
        "#items/000000000000/People?index=ByCity&key0=Oslo", browser.run("return location.hash"));

    assertEquals(
        "\ufeffid,city,note,score\r\n'" + ada, Files.readString(download("CSV", "People.csv")));
    assertAudited("PutItem.*People.*imported 2", "UpdateTable.*People");
  }

  @Test
  void everyDownloadImportsAgainWithoutLoss() throws Exception {
    createTable("Source");
    String plain =
        """
        '=name':{'S':'@x'},'__proto__':{'S':''},'digits':{'S':'-5'},'word':{'S':'null'},'n':{'N':'-0.%s'},
        'lines':{'S':'a,\\u0022b\\u0022\\r\\n \\u00e9'},'inner':{'S':'a;=1'},'mark':{'S':'\\u0027x'},'no':{'NULL':true},
        'like':{'S':'{\\u0022N\\u0022:\\u00221\\u0022}'},'Item':{'M':{'N':{'S':';+1'}}},'yes':{'BOOL':false}
        """
            .formatted(DIGITS);
    put("Source", "007", plain);
    for (int i = 0; i < 1001; i++) {
      put("Source", "item-" + i, "'n':{'N':'" + i + "'}");
    }
    assertImportsAgain("Plain JSON", "Source.json");
    put("Source", "sets", "'ns':{'NS':['" + DIGITS + "']},'b':{'B':'+AE='}");
    assertImportsAgain("DynamoDB JSON", "Source.json");
    String csv = assertImportsAgain("CSV", "Source.csv");
    assertFalse(Pattern.compile("[,;\t\n]\"?([=+@]|-\\D)").matcher(csv).find());

    visit("Source", "Items 1 to 50");
    browser.click("Download");
    browser.select("format", "Plain JSON");
    browser.click("Download");
    browser.awaitText("has a set or a binary value");
  }

  private String assertImportsAgain(String format, String name) throws Exception {
    visit("Source", "Items 1 to 50");
    Path file = download(format, name);
    String copy = "To" + format.replace(" ", "");
    createTable(copy);
    visit(copy, "No item matches");
    importFile(file, "Imported 1,00\\d of");
    assertEquals(call("Scan", "Source", "'Limit':2000"), call("Scan", copy, "'Limit':2000"));
    String text = Files.readString(file);
    Files.delete(file);
    return text;
  }

  @Test
  void downloadOfEndlessResultsCanBeStoppedAndEndsAtItsLimit() throws Exception {
    browser.run(
        """
        const forward = fetch;
        window.page = { Items: [], NextToken: 'more' };
        fetch = (url, init) => forward(url, init)
          .then((real) => url === 'api/items' ? { ok: true, json: () => page } : real);
        """);
    browser.click("Download");
    browser.click("Download");
    browser.click("Stop");
    browser.awaitText("Stopped. Nothing was saved");
    closeDialog();
    browser.run("page.Items = Array(25_000).fill({ id: { S: 'a' } })");
    assertEquals(100_001, Files.readAllLines(download("CSV", "Orders-partial.csv")).size());
  }

  @Test
  void importChecksWholeFileFirstAndReplacesOnlyIfAsked() throws Exception {
    createTable("Stock");
    put("Stock", "a", "'n':{'N':'1'}");
    visit("Stock", "Items 1 to 1 ");
    importFile(write("1.json", "{'id':'b'}\n{'n':1}"), "Line 2: The key .id. is missing");
    importFile(write("2.csv", "id,n\nb,1\nc,'2"), "Line 3: A quoted cell");
    importFile(write("3.csv", "id,n\nb,1\nc"), "Line 3: Expected 2 cells");
    assertEquals("{}", get("Stock", "b"));

    Path lines = write("4.json", "{'Item':{'id':{'S':'a'},'n':{'N':'2'}}}\n{'id':'b'}\n");
    importFile(lines, "Imported 1 of 2 items. Skipped 1");
    assertTrue(get("Stock", "a").contains("'N':'1'"));
    importFile(
        write("5.csv", "id,text\nc,\nd," + "x".repeat(410_000) + "\ne,"),
        "Item 2: .*size.*Imported 1 of 3");
    browser.click("Import");
    browser.acceptAll();
    browser.chooseFile(lines);
    browser.click("Import");
    browser.awaitText("Imported 2 of 2");
    assertTrue(get("Stock", "a").contains("'N':'2'"));
  }

  @Test
  void linkNeverRunsWrite() throws Exception {
    put("Samples", "linked", "'a':{'N':'1'}");
    String delete = "DELETE FROM Samples WHERE id = 'linked'";
    visit("Samples?statement=" + encode("/**/" + delete), "runs only SELECT");
    visit("Samples?statement=" + encode(delete), "This statement has not run");
    browser.click("Run");
    browser.awaitText("Run this write");
    assertTrue(get("Samples", "linked").contains("linked"));
    browser.click("Write");
    browser.awaitText("The statement has run");
    assertEquals("{}", get("Samples", "linked"));
    assertEquals("#items/000000000000/Samples", browser.run("return location.hash"));
    assertAudited("ExecuteStatement.*Samples.*done.*write");
  }

  @Test
  void duplicatesOneItemAndDeletesSeveral() throws Exception {
    createTable("Pairs");
    put("Pairs", "a", "'n':{'N':'7'}");
    visit("Pairs", "Items 1 to 1 ");
    browser.click("Select item 1");
    browser.click("Duplicate");
    browser.awaitElement(".editor:focus-within");
    browser.click("Add");
    browser.awaitText("An item with this key exists");
    assertRefused(editorText().replace("'a'", "'b'"), "Items 1 to 2 ");
    assertTrue(get("Pairs", "b").contains("'N':'7'"));

    browser.click("Select all items of this page");
    browser.click("Delete 2 items");
    browser.awaitText("Results from Pairs.*Delete these 2 items from Pairs");
    browser.awaitElement("dialog pre");
    put("Pairs", "a", "'n':{'N':'8'}");
    browser.click("Delete");
    browser.awaitText("Items 1 to 1 .*has been changed.*Deleted before it: 1 of 2");
    assertEquals("{}", get("Pairs", "b"));
    assertTrue(get("Pairs", "a").contains("'N':'8'"));
  }

  @Test
  void createsTableWithIndexesWatchesItsStreamAndChangesIt() throws Exception {
    browser.click("Create table");
    browser.click("Add global index");
    browser.click("Add local index");
    for (Map.Entry<String, String> field :
        Map.of(
                "name",
                "Visits",
                "HASH",
                "id",
                "RANGE",
                "day",
                "ttl",
                "until",
                "index1-name",
                "ByPage",
                "index1-HASH",
                "page",
                "index2-name",
                "ByTime",
                "index2-RANGE",
                "time")
            .entrySet()) {
      browser.type("[name=" + field.getKey() + "]", field.getValue());
    }
    browser.acceptAll();
    browser.click("Create");
    browser.awaitText("ByPage ByTime.*No item matches");

    browser.click("Watch stream");
    browser.awaitText("No change yet");
    put("Visits", "a", "'day':{'S':'Monday'},'n':{'N':'1'}");
    put("Visits", "a", "'day':{'S':'Monday'},'n':{'N':'2'}");
    browser.awaitText("Modify .*n: 1 → 2 .*Insert .*Monday");
    assertAudited("GetShardIterator.*Visits", "GetRecords.*Visits", "UpdateTimeToLive.*Visits");

    for (String change : List.of("Turn off time to live", "Delete index", "Turn off stream")) {
      browser.click("Change table");
      browser.select("change", change);
      browser.click(change);
      browser.awaitElement("body:not(:has(dialog))");
    }
    browser.awaitText("^(?!.*ByPage).*This table has no stream");
    assertTrue(call("DescribeTimeToLive", "Visits", "'x':0").contains("DISABLED"));
  }

  @Test
  void openDialogOffersWhatAppliesAfterAnotherClientHasChangedTheTable() throws Exception {
    createTable("Timers");
    visit("Timers", "No item matches");
    browser.click("Change table");
    browser.select("change", "Turn on time to live");

    call(
        "UpdateTimeToLive",
        "Timers",
        "'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'until'}");

    browser.awaitText("this no longer applies");
    browser.select("change", "Turn off time to live");
    browser.awaitText("Items no longer expire by \"until\"");
  }

  @Test
  void linkRestoresChosenColumnsAndPage() throws Exception {
    browser.click("Columns");
    browser.click("None");
    browser.run("document.querySelector('dialog label:last-child input').click()");
    browser.click("Show");
    browser.click("Next");
    browser.awaitText("Items 51 to 55");
    assertEquals(
        "#items/000000000000/Orders?page=2&column=paid", browser.run("return location.hash"));
    browser.run("location.reload()");
    browser.awaitText("Showing 2 of 4 attributes.* order-151 true .*Items 51 to 55");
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
    browser.run("location.hash = 'tables'");
    browser.awaitElement("a.name");

    browser.run("history.back()");
    browser.awaitText("Add item .*order-107 .*Items 1 to 1 ");
    assertEquals("order-107", browser.run("return document.querySelector('[name=key0]').value"));
    browser.run("history.back()");
    browser.awaitText("Items 51 to 55");
  }

  @Test
  void signingOutHidesItemsAndSigningInReturnsToTheQuery() throws Exception {
    browser.type("[name=key0]", "order-107" + Keys.ENTER);
    browser.awaitText("Items 1 to 1 ");
    browser.click("Sign out");
    browser.awaitText("^(?!.*Tallinn).*Sign in to read items");
    browser.type("[name=token]", server.awaitOutput("#sign-in=(\\S+)") + Keys.ENTER);
    browser.awaitText("order-107 .*Items 1 to 1 ");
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

  private static void createTable(String table) throws Exception {
    call(
        "CreateTable",
        table,
        "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]");
  }

  private static void visit(String tableAndQuery, String expected) throws Exception {
    browser.run("location.hash = arguments[0]", "items/000000000000/" + tableAndQuery);
    browser.awaitData();
    browser.awaitText(expected);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private Path write(String name, String text) throws Exception {
    return Files.writeString(files.resolve(name), text.replace('\'', '"'));
  }

  private static void importFile(Path file, String outcome) throws Exception {
    browser.click("Import");
    browser.chooseFile(file);
    browser.click("Import");
    browser.awaitText(outcome);
    closeDialog();
  }

  private Path download(String format, String name) throws Exception {
    browser.downloadTo(files);
    browser.click("Download");
    browser.select("format", format);
    browser.click("Download");
    browser.awaitText(name + " has ");
    closeDialog();
    Path file = files.resolve(name);
    Waits.until("the file is saved", () -> file.toFile().length() > 0);
    return file;
  }

  private static void closeDialog() throws Exception {
    browser.awaitElement("dialog fieldset:enabled");
    browser.run("document.querySelector('dialog').close()");
    browser.awaitElement("body:not(:has(dialog))");
  }

  private static void assertAudited(String... records) throws Exception {
    String trail = Files.readString(server.data().resolve("log/audit.log"));
    for (String record : records) {
      assertTrue(
          Pattern.compile("console.*" + record).matcher(trail).find(), record + " in " + trail);
    }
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
