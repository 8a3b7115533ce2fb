package io.whorl.console;

import static org.assertj.core.api.Assertions.assertThat;
import static io.whorl.support.Waits.await;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Versioned;
import io.whorl.testkit.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.By;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Tests the page in headless Chromium. Saves screenshots as {@code target/console-*.png}. */
class ConsolePageTest {
    private static final String MARKUP = "<img src=x onerror=\"document.title='injected'\">";

    @RegisterExtension
    final TestCluster cluster = TestCluster.builder(3)
            .partitions(256)
            .zones("east", "west", "north")
            .requestTimeout(Duration.ofMinutes(1))
            .extension();

    private final ConditionFactory soon = await()
            .pollInterval(Duration.ofMillis(200))
            .ignoreExceptionsMatching(
                    e -> e instanceof StaleElementReferenceException || e instanceof NoSuchElementException);

    private ChromeDriver browser;
    private Console console;

    @BeforeEach
    void open_the_page() {
        ChromeOptions options = new ChromeOptions()
                .setBinary(onPath("chromium"))
                .addArguments("--headless", "--window-size=1280,900", "--disable-gpu", "--disable-quic")
                // A container's shared memory is often too small, which crashes the tab.
                .addArguments("--disable-dev-shm-usage")
                // The browser reaches only the console, whatever the machine's network and proxy are.
                .addArguments("--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
                .addArguments(
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(onPath("chromedriver"))
                        .build(),
                options);
        console = Console.builder(cluster.client()).showValues(true).start();
        browser.get(console.uri().toString());
    }

    private static File onPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> new File(directory, program))
                .filter(File::canExecute)
                .findFirst()
                .orElseThrow(() -> new AssertionError(program + " is not on the PATH; install it"));
    }

    @AfterEach
    void close_the_page() {
        try {
            assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                    .map(LogEntry::getMessage)
                    .noneMatch(message -> message.contains("Uncaught") || message.contains("Content Security Policy"));
        } finally {
            browser.quit();
            console.close();
        }
    }

    @Test
    void follows_a_crash_a_restart_and_a_join() throws IOException {
        awaitTexts(".member .pill", "up", "up", "up");
        awaitTexts(".zone h3", "east", "north", "west");
        awaitTexts("#health", "Healthy");

        cluster.crash(1);
        awaitTexts(".member .pill", "up", "up", "down");
        soon.untilAsserted(
                () -> assertThat(texts(".banner")).singleElement().asString().contains("is down", "Restart it"));
        soon.untilAsserted(() -> assertThat(texts(".spokes.dead")).hasSize(1));
        screenshot("cluster");

        cluster.restart(1);
        cluster.join();
        awaitTexts(".member .pill", "up", "up", "up", "up");
        awaitTexts("#health", "Healthy");

        click("Traffic");
        awaitTexts("h2", "Requests", "Failures", "Median latency", "Latency, p99");
        console.close();
        soon.untilAsserted(() -> assertThat(texts("#error").get(0)).contains("does not respond"));
    }

    @Test
    void shows_markup_as_text_and_follows_a_key() throws IOException {
        Bucket<String, String> carts = cluster.node(0).bucket("carts", Codec.utf8(), Codec.utf8());
        Versioned<String> absent = carts.fetch(MARKUP);
        carts.put(MARKUP, MARKUP);
        carts.put("other", "book");
        cluster.awaitConvergence();

        click("Buckets");
        click("carts");
        soon.untilAsserted(() -> assertThat(texts("#keys .key")).containsExactlyInAnyOrder(MARKUP, "other"));
        browser.findElement(By.tagName("input")).sendKeys("<img\n");
        awaitTexts("#keys .key", MARKUP);
        awaitTexts("#keys .preview", MARKUP);
        click(MARKUP);
        awaitTexts("#key", MARKUP);
        awaitTexts("#values pre", MARKUP);

        carts.put(MARKUP, "{\"id\":12345678901234567890,\"tags\":[]}", absent.context());
        soon.untilAsserted(() -> assertThat(texts("#values pre"))
                .containsExactlyInAnyOrder(MARKUP, "{\n  \"id\": 12345678901234567890,\n  \"tags\": []\n}"));
        awaitTexts("#replicas .pill", "all replicas agree");
        soon.untilAsserted(() -> assertThat(texts(".copy .version")).hasSize(6));
        screenshot("key");
        assertThat(browser.findElements(By.cssSelector("main img"))).isEmpty();
        assertThat(browser.getTitle()).doesNotContain("injected");

        carts.delete(MARKUP);
        soon.untilAsserted(
                () -> assertThat(texts("#values")).singleElement().asString().contains("The key has no value"));
    }

    @Test
    void turns_red_without_a_quorum_and_explains_a_rebuilt_cluster() throws IOException {
        cluster.node(0).bucket("carts", Codec.utf8(), Codec.utf8());
        cluster.crash(1);
        cluster.crash(2);
        soon.untilAsserted(() -> assertThat(texts(".banner.bad")).singleElement().asString().contains("No quorum"));
        soon.untilAsserted(() -> assertThat(texts("#health .bad")).hasSize(1));
        screenshot("quorum");

        try (TestCluster single = TestCluster.start(1);
                Console bound = Console.builder(single.client()).start()) {
            browser.get(bound.uri().toString());
            awaitTexts("#health", "Healthy");
            single.lose(0);
            single.restart(0);

            soon.untilAsserted(() -> assertThat(texts("#error").get(0)).contains("another cluster", "restart the"));
            awaitTexts("#health", "No status");
            screenshot("rebuilt");
        }
    }

    private void click(String link) {
        soon.untilAsserted(() -> browser.findElement(By.linkText(link)).click());
    }

    private void awaitTexts(String selector, String... expected) {
        soon.untilAsserted(() -> assertThat(texts(selector)).containsExactly(expected));
    }

    private List<String> texts(String selector) {
        return browser.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getText)
                .toList();
    }

    private void screenshot(String name) throws IOException {
        Files.write(Path.of("target", "console-" + name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
    }
}
