package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Author;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the real bash and Git through the scripts that start an editor. Each run is a new session in the same home.
class EditorEnvironmentTest {
    private static final Author ADA = new Author("Ada \"$(id)\" \\ Müller #1", "ada@uni.example");
    private static final String COMMIT = """
            git init -q -b main project 2>/dev/null && cd project
            git commit -q --allow-empty -m Start && git log -1 --format='%an <%ae>'
            """;

    @TempDir
    private Path directory;

    private List<String> run(String script, Map<String, String> variables) throws Exception {
        return new ScriptSession(directory, ADA).run(script, variables);
    }

    @Test
    void the_shell_is_bash_unless_the_account_has_a_usable_shell() throws Exception {
        for (String unusable : List.of("", "/usr/sbin/nologin", "/not/in/this/image"))
            assertThat(run("basename $SHELL", Map.of("SHELL", unusable))).containsExactly("bash");
        assertThat(run("echo $SHELL", Map.of("SHELL", "/bin/sh"))).containsExactly("/bin/sh");
    }

    @Test
    void a_login_shell_has_the_path_of_the_session_after_the_additions_of_the_user() throws Exception {
        List<String> lines = run("""
                echo 'PATH=/mine:$PATH' >.profile
                bash -lc 'echo $PATH'
                """, Map.of("PATH", "/opt/conda/bin:/usr/bin:/bin"));
        assertThat(lines.getLast()).startsWith("/mine:/opt/conda/bin:/usr/bin:/bin:" + directory + "/home/.local/bin:");
    }

    @Test
    void the_prompt_shows_the_directory_on_a_system_that_sets_no_prompt() throws Exception {
        assertThat(run("bash --norc -ic '. ~/.bashrc; echo \"$PS1\"'", Map.of()))
                .anyMatch(it -> it.contains("\\w"));
    }

    @Test
    void the_startup_files_of_the_user_are_kept() throws Exception {
        run("echo mine | tee .bashrc >.bash_profile", Map.of());
        assertThat(run("cat .bash*", Map.of())).containsExactly("mine", "mine");
    }

    @Test
    @Needs(Needs.Thing.GIT)
    void each_session_commits_with_the_current_name_and_address() throws Exception {
        assertThat(run(COMMIT, Map.of())).containsExactly(ADA.name() + " <ada@uni.example>");
        assertThat(new ScriptSession(directory, new Author("Ada\n[core]", "new@uni.example")).run(COMMIT, Map.of()))
                .containsExactly("Ada [core] <new@uni.example>");
    }

    @Test
    @Needs(Needs.Thing.GIT)
    void the_git_settings_of_the_user_and_of_the_machine_win() throws Exception {
        run("git config --global user.email own@home.example; git config -f ../machine user.name Lab", Map.of());
        assertThat(run(COMMIT, Map.of("GIT_CONFIG_SYSTEM", directory + "/machine")))
                .containsExactly("Lab <own@home.example>");
    }
}
