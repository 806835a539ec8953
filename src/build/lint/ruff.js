// Checks the Python files that the arguments name. Debian 12 has no Ruff, so this script uses the WebAssembly build
// from Ruff's makers, which is a library without a command.
import { readFileSync } from "node:fs";
import ruff from "@astral-sh/ruff-wasm-nodejs";

// Sessions run the machine's Python, which may be as old as 3.9.
const SETTINGS = { "line-length": 120, "target-version": "py39", lint: { select: ["E", "W", "F", "B", "UP"] } };

const workspace = new ruff.Workspace(SETTINGS, ruff.PositionEncoding.Utf32);
for (const file of process.argv.slice(2)) {
  for (const { start_location: start, code, message } of workspace.check(readFileSync(file, "utf8"))) {
    console.log(`${file}:${start.row}:${start.column}: ${message} (${code})`);
    process.exitCode = 1;
  }
}
