package io.stillpoint.system.interop;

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
import org.openqa.selenium.NotFoundException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Drives headless Chromium by the texts that an operator sees. */
final class Browser implements AutoCloseable {
  private final ChromeDriver driver;

  Browser() {
    ChromeOptions options = new ChromeOptions();
    options.setBinary(Programs.require("chromium", "chromium").toFile());
    // Chromium's sandbox does not start as root. The browser visits only the server under test.
    options.addArguments(
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--hide-scrollbars",
        "--force-prefers-reduced-motion");
    options.setAcceptInsecureCerts(true);
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Programs.require("chromedriver", "chromium-driver").toFile())
                .build(),
            options);
    emulate(1280, "light");
  }

  /** Sets the window's width in pixels and the preferred color scheme. */
  void emulate(int width, String scheme) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  void open(URI address) {
    driver.get(address.toString());
  }

  /** Clicks the last button or link with a label, which is the dialog's if one is open. */
  void click(String label) throws Exception {
    By target =
        By.xpath(
            "(//*[self::button or self::a][.='%s' or @aria-label='%s'])[last()]"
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
          driver.findElement(By.cssSelector(selector)).clear();
          driver.findElement(By.cssSelector(selector)).sendKeys(text);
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

  /** Checks every box in the open dialog. */
  void acceptAll() {
    driver.findElements(By.cssSelector("dialog [type=checkbox]")).forEach(WebElement::click);
  }

  /** Saves the window as on a desktop and as on a phone. */
  void screenshots(String name) throws IOException {
    screenshot(name);
    emulate(390, "dark");
    screenshot(name + "-phone");
    emulate(1280, "light");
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
