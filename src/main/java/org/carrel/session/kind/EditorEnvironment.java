package org.carrel.session.kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.user.Author;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;

/// Prepares the shell and Git for the terminals of all editors (docs/adr/0090). A script does the work, because it must
/// run as the user and where the app runs.
public final class EditorEnvironment {
    private static final String SCRIPT = "editor.sh";
    private static final Map<String, String> FILES = BundledFiles.read("/session/kind/editor/", List.of(SCRIPT));

    private EditorEnvironment() {}

    /// Returns whether the plan starts an editor. Editors are the kinds that keep their user's files by default.
    public static boolean appliesTo(Plan plan, KindDriver driver, App app) {
        return driver.traits().contains(KindTrait.KEEPS_FILES) && SessionPackages.canRunScript(plan, app);
    }

    public static Plan wrap(Plan plan, Site site, Author author) {
        List<String> argv = new ArrayList<>(List.of("/bin/sh", site.baseDirectory() + "/" + SCRIPT));
        argv.addAll(plan.argv());
        Map<String, String> files = new HashMap<>(plan.files());
        files.putAll(FILES);
        if (!author.equals(Author.UNKNOWN))
            files.put("git-author", "[user]\n" + setting("name", author.name()) + setting("email", author.email()));
        return new Plan(argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe(), plan.port());
    }

    /// Source of the quoting rules: git-config(1), "Syntax".
    private static String setting(String key, String value) {
        if (value.isEmpty()) return "";
        return key + " = \"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"\n";
    }
}
