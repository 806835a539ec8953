package org.carrel.e2e.editors;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.carrel.e2e.PortalSignInSteps;
import org.carrel.support.Await;

/// One user's visit to an editor, from signing in to closing the browser. Input goes through the page. Results come
/// back in files, because terminals draw their text on a canvas.
public final class Sitting implements AutoCloseable {
    /// The toolbar's shadow root is closed, which would hide its text from the test.
    public static final String OPEN_TOOLBAR = "const attach = Element.prototype.attachShadow;"
            + " Element.prototype.attachShadow = function (init) { return attach.call(this, {...init, mode: 'open'}); };";

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration TERMINAL_RETRY = Duration.ofSeconds(3);
    private static final Path FILES = createSharedDirectory();

    public final String id;
    final Page page;
    private final Editor editor;
    private Page terminal;
    private Page console;

    private Sitting(Page page, Editor editor) {
        this.page = page;
        this.editor = editor;
        URI address = URI.create(page.url());
        id = address.getPath().startsWith("/s/")
                ? address.getPath().split("/")[2]
                : address.getHost().split("\\.")[0];
    }

    public static Sitting open(Browser browser, String link, String user, Editor editor) throws Exception {
        BrowserContext context = browser.newContext(
                new Browser.NewContextOptions().setLocale("en").setIgnoreHTTPSErrors(true));
        context.setDefaultTimeout((double) TIMEOUT.toMillis());
        // Editors would load news and pictures from the internet.
        context.route(Pattern.compile("^https://(?![^/]*localhost|127\\.)"), Route::abort);
        context.addInitScript(OPEN_TOOLBAR);
        Page page = context.newPage();
        return withScreenshots(page, () -> {
            page.navigate(link);
            PortalSignInSteps.submit(page, user);
            return awaitEditor(page, editor);
        });
    }

    static Sitting awaitEditor(Page page, Editor editor) {
        page.locator(editor.loaded).first().waitFor();
        editor.prepare(page);
        return new Sitting(page, editor);
    }

    /// Returns as soon as code has produced a result. JupyterLab's cell keeps running, because its debugger loads a
    /// list of 76 kB at an unpredictable time after a cell has finished.
    void awaitFirstResult() throws Exception {
        Path result = newFile();
        String code = editor.language.write(result.toString(), "6 * 7");
        submit(editor == Editor.JUPYTERLAB ? code + "\n" + editor.language.waitFor(newFile()) : code);
        read(result, code);
    }

    /// Returns an unused path that both the test and the sessions can create.
    static Path newFile() {
        Path file = FILES.resolve(UUID.randomUUID().toString().substring(0, 8));
        file.toFile().deleteOnExit();
        return file;
    }

    /// Runs a command in the terminal, and returns its output.
    String shell(String command) throws Exception {
        Path result = newFile();
        startInTerminal("echo \"$({ " + command + "; } 2>&1)\" >" + result);
        return read(result, command);
    }

    void startInTerminal(String command) throws Exception {
        withScreenshots(page, () -> {
            editor.type(terminal(), command);
            return null;
        });
    }

    /// A terminal drops the keys that are pressed before it has connected, so the first command is repeated.
    private Page terminal() throws Exception {
        if (terminal != null) return terminal;
        terminal = editor.openTerminal(page);
        Path connected = newFile();
        Await.until("the terminal accepts input", TIMEOUT, () -> {
            editor.type(terminal, ":>" + connected);
            Instant retry = Instant.now().plus(TERMINAL_RETRY);
            terminal.waitForCondition(
                    () -> Files.exists(connected) || Instant.now().isAfter(retry));
            return Files.exists(connected);
        });
        return terminal;
    }

    /// Evaluates an expression in the console or in a notebook's cell.
    public String evaluate(String expression) throws Exception {
        Path result = newFile();
        submit(editor.language.write(result.toString(), expression));
        return read(result, expression);
    }

    public void submit(String code) throws Exception {
        withScreenshots(page, () -> {
            if (console == null) console = editor == Editor.VSCODE ? terminal() : editor.openConsole(page);
            editor.submit(console, code);
            return null;
        });
    }

    /// Waits until Carrel's toolbar beside the console shows the text, and returns the whole message.
    String awaitNotice(String text) throws Exception {
        return withScreenshots(
                page,
                () -> console.locator("carrel-bar")
                        .getByText(text)
                        .filter(new Locator.FilterOptions().setVisible(true))
                        .first()
                        .textContent());
    }

    void awaitText(String text) throws Exception {
        await(
                "the page shows " + text,
                () -> page.getByText(text)
                                .filter(new Locator.FilterOptions().setVisible(true))
                                .count()
                        > 0);
    }

    private String read(Path result, String what) throws Exception {
        await(
                "the result of " + what,
                () -> Files.exists(result) && Files.readString(result).endsWith("\n"));
        return Files.readString(result).strip();
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        withScreenshots(page, () -> {
            Await.until(what, TIMEOUT, condition);
            return null;
        });
    }

    static <T> T withScreenshots(Page page, Callable<T> step) throws Exception {
        try {
            return step.call();
        } catch (RuntimeException | AssertionError failure) {
            List<Path> pictures = new ArrayList<>();
            for (Page tab : page.context().pages()) {
                pictures.add(Path.of("target/screenshots/editor-" + System.currentTimeMillis() + ".png"));
                tab.screenshot(new Page.ScreenshotOptions().setPath(pictures.getLast()));
            }
            throw new AssertionError("the browser shows " + pictures, failure);
        }
    }

    /// Each session has its own `/tmp`.
    private static Path createSharedDirectory() {
        try {
            Path directory = Files.createDirectory(
                    Path.of("/var/tmp/ed" + ProcessHandle.current().pid()));
            directory.toFile().deleteOnExit();
            return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        page.context().close();
    }
}
