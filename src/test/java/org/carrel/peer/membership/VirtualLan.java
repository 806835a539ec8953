package org.carrel.peer.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An isolated virtual network with one network namespace for each simulated machine. Another namespace contains two
/// bridges, joined by a link that tests can cut.
///
/// Requires root. The host's network is not modified.
public final class VirtualLan implements MemberProcesses.Network, AutoCloseable {
    private final String prefix = "cm" + ProcessHandle.current().pid() + "-";
    private final String hub = prefix + "hub";
    private final List<String> namespaces = new ArrayList<>();

    /// @param left the number of machines on the first bridge, which are numbered from 1
    /// @param right the number of machines on the second bridge
    public VirtualLan(int left, int right) throws IOException, InterruptedException {
        try {
            namespace(hub);
            for (String bridge : List.of("left", "right")) {
                ip("-n", hub, "link", "add", bridge, "type", "bridge");
                ip("-n", hub, "link", "set", bridge, "up");
            }
            ip("-n", hub, "link", "add", "cable", "type", "veth", "peer", "name", "elbac");
            ip("-n", hub, "link", "set", "cable", "master", "left", "up");
            ip("-n", hub, "link", "set", "elbac", "master", "right", "up");
            for (int number = 1; number <= left + right; number++) machine(number, number <= left ? "left" : "right");
        } catch (IOException | InterruptedException failed) {
            close();
            throw failed;
        }
    }

    private void machine(int number, String bridge) throws IOException, InterruptedException {
        String machine = machine(number);
        namespace(machine);
        ip("link", "add", "eth0", "netns", machine, "type", "veth", "peer", "name", "to" + number, "netns", hub);
        ip("-n", hub, "link", "set", "to" + number, "master", bridge, "up");
        ip("-n", machine, "link", "set", "lo", "up");
        ip("-n", machine, "address", "add", address(number) + "/24", "dev", "eth0");
        ip("-n", machine, "link", "set", "eth0", "up");
        ip("-n", machine, "route", "add", "224.0.0.0/4", "dev", "eth0");
    }

    private void namespace(String name) throws IOException, InterruptedException {
        ip("netns", "add", name);
        namespaces.add(name);
    }

    private String machine(int number) {
        return prefix + number;
    }

    @Override
    public List<String> commandPrefix(int number) {
        return List.of("ip", "netns", "exec", machine(number));
    }

    @Override
    public String address(int number) {
        return "10.66.0." + number;
    }

    void cut() throws IOException, InterruptedException {
        ip("-n", hub, "link", "set", "cable", "down");
    }

    void heal() throws IOException, InterruptedException {
        ip("-n", hub, "link", "set", "cable", "up");
    }

    /// Returns the path of the machine's network namespace, for use with `setns` and `nsenter`.
    public Path namespace(int number) {
        return Path.of("/run/netns", machine(number));
    }

    public void unplug(int number) throws IOException, InterruptedException {
        ip("-n", hub, "link", "set", "to" + number, "down");
    }

    /// Reconnects the machine and stops dropping the packets that are sent to it.
    public void reconnect(int number) throws IOException, InterruptedException {
        ip("-n", hub, "link", "set", "to" + number, "up");
        iptables(number, "-F INPUT");
    }

    /// Drops packets at the receiver, so that the sender gets no error.
    /// @param fraction the fraction of packets to drop, from 0 to 1
    public void dropPackets(int from, int to, double fraction) throws IOException, InterruptedException {
        iptables(
                to,
                "-A INPUT -s " + address(from) + " -m statistic --mode random --probability " + fraction + " -j DROP");
    }

    public List<ProcessHandle> processes(int number) throws IOException, InterruptedException {
        return ip("netns", "pids", machine(number))
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
    }

    private void iptables(int number, String arguments) throws IOException, InterruptedException {
        ip(("netns exec " + machine(number) + " iptables " + arguments).split(" "));
    }

    private static String ip(String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("ip"));
        all.addAll(List.of(arguments));
        Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        if (process.waitFor() != 0) throw new IOException(String.join(" ", all) + ": " + output.strip());
        return output;
    }

    @Override
    public void close() {
        for (String name : namespaces)
            try {
                ip("netns", "delete", name);
            } catch (IOException left) {
                System.err.println("namespace " + name + " is left behind: " + left.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        namespaces.clear();
    }
}
