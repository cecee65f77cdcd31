package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.openqa.selenium.By;
import org.openqa.selenium.InvalidElementStateException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NotFoundException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Drives headless Chromium by the texts that an operator sees. */
final class Browser implements AutoCloseable {
  /** Notes when the page has no placeholder left. With "?slow", its data never arrives. */
  private static final String INSTRUMENTS =
      """
      new MutationObserver(() => {
        if (document.querySelector('h1') && !document.querySelector('.loading')) window.loaded ??= performance.now();
      }).observe(document, { subtree: true, childList: true });
      const send = fetch;
      if (location.search === '?slow') fetch = (url, init) => url === 'api/session' ? send(url, init) : new Promise(() => {});
      """;

  private static final String FOCUSED =
      "const focused = document.activeElement; return focused.tabIndex < 0 ? null : focused.ariaLabel ?? focused.innerText";
  private static final int HEIGHT = 900;

  private final ChromeDriver driver;

  Browser() {
    ChromeOptions options = new ChromeOptions();
    // Selenium downloads Chrome and its driver if they are not installed.
    ChromeDriverService.Builder service = new ChromeDriverService.Builder();
    Programs.find("chromium").ifPresent(browser -> options.setBinary(browser.toFile()));
    Programs.find("chromedriver").ifPresent(path -> service.usingDriverExecutable(path.toFile()));
    // Chromium's sandbox does not start as root. The browser visits only the server under test.
    options.addArguments(
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--hide-scrollbars",
        "--force-prefers-reduced-motion");
    options.setAcceptInsecureCerts(true);
    driver = new ChromeDriver(service.build(), options);
    driver.executeCdpCommand(
        "Page.addScriptToEvaluateOnNewDocument", Map.of("source", INSTRUMENTS));
    emulate(1280, "light");
  }

  /** Sets the window's width in pixels and the preferred color scheme. */
  void emulate(int width, String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    resize(width, HEIGHT);
  }

  private void resize(int width, long height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /** Runs a script that returns an array of strings, or a promise of one. */
  List<String> texts(String script) {
    return ((List<?>) run(script)).stream().map(String.class::cast).toList();
  }

  boolean hasDialog() {
    return run("return document.querySelector('dialog')") != null;
  }

  /** Waits until the page has been drawn, and has no placeholder left. */
  void awaitData() throws Exception {
    run("return new Promise(requestAnimationFrame)");
    awaitElement("body:not(:has(.loading, [aria-busy=true]))");
  }

  /** Moves to the button or link with a label by the Tab key alone, and presses Enter. */
  void press(String label) throws Exception {
    await(
        "the Tab key reaches '" + label + "'",
        () -> {
          for (int i = 0; i < 50 && !label.equals(run(FOCUSED)); i++) {
            keys(Keys.TAB);
          }
          return label.equals(run(FOCUSED));
        });
    keys(Keys.ENTER);
  }

  /** Sends keys to whatever has the focus. */
  void keys(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Sends keys while a modifier is held. */
  void chord(Keys modifier, CharSequence keys) {
    new Actions(driver).keyDown(modifier).sendKeys(keys).keyUp(modifier).perform();
  }

  /**
   * Pastes over all text of the focused item editor. Typing over styled text can make Chromium add
   * an inline style, which the content security policy blocks and logs.
   */
  void replaceText(String text) {
    chord(Keys.CONTROL, "a");
    driver.executeScript(
        """
        const clipboardData = new DataTransfer();
        clipboardData.setData('text/plain', arguments[0]);
        document.activeElement.shadowRoot.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData }));
        """,
        text);
  }

  void awaitFocus(String label) throws Exception {
    await("'" + label + "' has the focus", () -> label.equals(run(FOCUSED)));
  }

  void awaitElement(String selector) throws Exception {
    await(selector + " exists", () -> driver.findElement(By.cssSelector(selector)) != null);
  }

  /** Returns the time from the request for the document until the page had all its data. */
  long millisUntilLoaded() throws Exception {
    await("the page has loaded", () -> run("return window.loaded") != null);
    return ((Number) run("return window.loaded")).longValue();
  }

  void open(URI address) {
    driver.get(address.toString());
  }

  /** Clicks the last button, link or box with a label, which is the dialog's if one is open. */
  void click(String label) throws Exception {
    By target =
        By.xpath(
            "(//*[self::button or self::a or self::input][.='%s' or @aria-label='%s'])[last()]"
                .formatted(label, label));
    await(
        "'" + label + "' can be clicked",
        () -> {
          driver.findElement(target).click();
          return true;
        });
  }

  void type(String selector, String text) throws Exception {
    await(
        selector + " accepts text",
        () -> {
          // Not clear(), which sends no input event, so that the page may put the old text back.
          driver
              .findElement(By.cssSelector(selector))
              .sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
          return true;
        });
  }

  void chooseFile(Path file) throws Exception {
    await(
        "a file can be chosen",
        () -> {
          driver.findElement(By.cssSelector("[type=file]")).sendKeys(file.toString());
          return true;
        });
  }

  /** Saves all later downloads in a folder. */
  void downloadTo(Path folder) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  /** Chooses the option with a text. */
  void select(String name, String option) throws Exception {
    By target = By.xpath("//select[@name='%s']/option[.='%s']".formatted(name, option));
    await(
        "'" + option + "' can be chosen",
        () -> {
          WebElement found = driver.findElement(target);
          found.click();
          return found.isSelected();
        });
  }

  /** Checks every box in the open dialog. */
  void acceptAll() {
    driver.findElements(By.cssSelector("dialog [type=checkbox]")).forEach(WebElement::click);
  }

  /**
   * Saves the page as on a phone and a laptop, and checks that it fits their widths. {@code
   * -Dstillpoint.screenshots=true} adds a wide screen and the dark theme.
   */
  void screenshots(String name) throws IOException {
    boolean all = Boolean.getBoolean("stillpoint.screenshots");
    for (int width : all ? List.of(390, 1366, 1920) : List.of(390, 1366)) {
      for (String scheme : all ? List.of("light", "dark") : List.of("light")) {
        emulate(width, scheme);
        savePage(name + "-" + width + "-" + scheme, width);
      }
    }
    emulate(1280, "light");
  }

  private void savePage(String name, int width) throws IOException {
    if (!hasDialog()) {
      resize(width, (Long) run("return Math.min(2400, document.documentElement.scrollHeight)"));
    }
    screenshot(name);
    assertEquals((long) width, run("return document.documentElement.scrollWidth"), name);
  }

  /** Waits until the page's text, with single spaces for all whitespace, contains a match. */
  void awaitText(String regex) throws Exception {
    await("the page shows " + regex, () -> Pattern.compile(regex).matcher(text()).find());
  }

  String text() {
    return String.valueOf(driver.executeScript("return document.body.innerText"))
        .replaceAll("\\s+", " ");
  }

  private void await(String description, BooleanSupplier condition) throws Exception {
    try {
      Workloads.await(
          description,
          () -> {
            try {
              return condition.getAsBoolean();
            } catch (NotFoundException
                | InvalidElementStateException
                | StaleElementReferenceException e) {
              return false;
            }
          });
    } catch (AssertionError e) {
      screenshot("failure");
      throw new AssertionError(e.getMessage() + "\n" + errors() + "\n" + text(), e);
    }
  }

  /** Returns the script errors and policy violations since the last call. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("/api/"))
        .toList();
  }

  /** Saves the window in {@code target/screenshots}. */
  void screenshot(String name) throws IOException {
    Files.write(
        Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".png"),
        driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
