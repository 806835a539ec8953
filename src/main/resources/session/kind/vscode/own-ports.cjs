// Restricts code-server's port proxy to the user's own listeners, and turns the proxy on (docs/adr/0149).
// Node.js loads this file before code-server (start-code-server.sh).
const fs = require("node:fs");
const { Agent } = require("node:http");

// The columns are described in proc_net(5). The state 0A is LISTEN.
function isOwnPort(port) {
  const owners = ["/proc/self/net/tcp", "/proc/self/net/tcp6"]
    .filter((table) => fs.existsSync(table))
    .flatMap((table) => fs.readFileSync(table, "latin1").split("\n"))
    .map((line) => line.trim().split(/ +/))
    .filter((row) => row[3] === "0A" && parseInt(row[1].split(":")[1], 16) === port)
    .map((row) => Number(row[7]));
  return owners.length > 0 && owners.every((uid) => uid === process.geteuid());
}

// All of the proxy's routes connect to 0.0.0.0, also for WebSockets (routes/pathProxy.ts, routes/domainProxy.ts).
const connect = Agent.prototype.createConnection;
Agent.prototype.createConnection = function (options, done) {
  if (options.hostname !== "0.0.0.0" || isOwnPort(Number(options.port))) return connect.call(this, options, done);
  done(new Error(`None of your programs is listening on port ${options.port}.`));
};
delete process.env.CS_DISABLE_PROXY;

// code-server serves from a child process. The programs that this child starts must not load this file.
if (process.env.CODE_SERVER_PARENT_PID) {
  process.env.NODE_OPTIONS = (process.env.NODE_OPTIONS ?? "").replace(/--require "[^"]*own-ports\.cjs" ?/, "");
}
