package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Author;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the scripts for previews without the editors. `EditorPreviewsTest` has the real programs.
class PreviewScriptsTest {
    private static final Path SCRIPTS = Path.of("src/main/resources/session/kind");

    @TempDir
    private Path directory;

    private List<String> run(String script) throws Exception {
        Map<String, String> variables =
                Map.of("SCRIPTS", SCRIPTS.toAbsolutePath().toString(), "CARREL_PREVIEW_PATH", "/s/id/proxy/{port}/");
        return new ScriptSession(directory, Author.UNKNOWN).run(script, variables);
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void dash_gets_the_path_of_its_current_port_unless_it_has_its_own() throws Exception {
        assertThat(run("""
                mkdir dash
                touch dash/__init__.py
                cat >dash/dash.py <<'END'
                class Dash:
                    def __init__(self, prefix="/"): self.config = {"requests_pathname_prefix": prefix}
                    def run(self, host=None, port=None): print(self.config["requests_pathname_prefix"])
                END
                python3 -c 'from dash.dash import Dash; a = Dash(); a.run(); a.run(port=8061); Dash("/own/").run()'
                """)).containsExactly("/s/id/proxy/8050/", "/s/id/proxy/8061/", "/own/");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void jupyter_accepts_only_a_listener_of_its_own_uid() throws Exception {
        assertThat(run("""
                cat "$SCRIPTS/jupyter/previews.py" - >check.py <<'END'
                import socket
                listener = socket.create_server(("127.0.0.1", 0))
                port = listener.getsockname()[1]
                print(port in own_ports())
                os.geteuid = lambda: os.getuid() + 1
                print(port in own_ports())
                END
                python3 check.py
                """)).containsExactly("True", "False");
    }

    @Test
    @Needs(Needs.Thing.NPM)
    void code_server_connects_only_to_a_listener_of_its_own_uid() throws Exception {
        List<String> lines = run("""
                cat >check.cjs <<'END'
                const http = require("node:http");
                const server = http.createServer((_, response) => response.end()).listen(0, "127.0.0.1", async () => {
                  const target = { hostname: "0.0.0.0", port: String(server.address().port), agent: false };
                  const get = () => new Promise((done) => http.get(target, (it) => done(it.statusCode))
                    .on("error", (error) => done(error.message)));
                  console.log(String(await get()));
                  process.geteuid = () => process.getuid() + 1;
                  console.log(String(await get()));
                  process.exit();
                });
                END
                PATH=$PATH:/usr/local/bin node --require "$SCRIPTS/vscode/own-ports.cjs" check.cjs
                """);
        assertThat(lines.getFirst()).isEqualTo("200");
        assertThat(lines.getLast()).startsWith("None of your programs is listening");
    }
}
