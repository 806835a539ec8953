package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.DirectoryDisk;
import org.carrel.config.InstallationDefaults;
import org.carrel.domain.Defaults;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.feature.homes.service.HomeRecord;

/// Writes the users and homes of a large installation to the disks of three nodes that have not started yet.
final class SeededState {
    private static final String WRITER = "0123456789abcdef";
    private static final int FIRST_UID = 70_000;

    private final Instant time = Instant.now().minusSeconds(60);
    private final String cheapHash = RunningCarrel.USERS.split(":", 3)[1];
    private final String realHash = PasswordHash.of(RunningCarrel.PASSWORD).text();
    private final int users;
    private final int homes;
    private final int realPasswords;

    /// All users have `RunningCarrel.PASSWORD`.
    /// @param homes the number of users who have a home, counted from user 0
    /// @param realPasswords the number of users whose password hash has the normal cost, counted from user 0
    SeededState(int users, int homes, int realPasswords) {
        this.users = users;
        this.homes = homes;
        this.realPasswords = realPasswords;
    }

    static String name(int user) {
        return "student" + user;
    }

    private static AccountId account(int user) {
        return new AccountId(name(user) + "~" + WRITER);
    }

    private static int homeNode(int user) {
        return user % 3 + 1;
    }

    /// Spreads empty homes over the nodes.
    ///
    /// No node copies these homes, because the homes are empty and their replicas are not. A node never
    /// overwrites such a replica, and does not recover from it either, because the replica names no lineage and
    /// another sender. Both other nodes have a replica, because the nodes that start first would otherwise
    /// create one.
    void writeTo(ThreeMachines machines) throws IOException {
        writeRecords(machines, SeededState::homeNode);
        for (int node : ThreeMachines.NUMBERS)
            for (int user = 0; user < homes; user++) writeCopy(homesOf(machines, node), node, user);
    }

    interface HomeFiller {
        void fill(int user, Path home) throws IOException;
    }

    /// Puts all homes on n1. They have no replicas, so n1 copies them as soon as it has started.
    void writeWithHomesOnFirstNode(ThreeMachines machines, HomeFiller filler) throws IOException, InterruptedException {
        writeRecords(machines, _ -> 1);
        for (int user = 0; user < homes; user++) {
            Path home = writeHome(homesOf(machines, 1), user);
            filler.fill(user, home);
            ThreeMachines.run("chown", "-hR", "--reference=" + home, home);
        }
    }

    private static Path homesOf(ThreeMachines machines, int node) {
        return machines.node(node).state().resolve("n/homes");
    }

    private void writeRecords(ThreeMachines machines, IntUnaryOperator nodeOfUser) throws IOException {
        List<String> accounts = lines(users, user -> line(account(user).value(), registered(user)));
        List<String> profiles = lines(users, user -> line(account(user).value(), profile(user)));
        List<String> locations = lines(homes, user -> line(name(user), location(user, nodeOfUser.applyAsInt(user))));
        for (int node : ThreeMachines.NUMBERS) {
            Path state = Files.createDirectories(machines.node(node).state().resolve("n"));
            // Without this file, a state directory with a store would get the defaults of Carrel 0.10.
            Files.writeString(InstallationDefaults.file(state), Defaults.LATEST.version() + "\n");
            DirectoryDisk store = new DirectoryDisk(state.resolve("store"));
            store.replace("users", accounts);
            store.replace("user-profiles", profiles);
            store.replace("homes", locations);
            Files.write(state.resolve("uids"), lines(homes, user -> name(user) + " " + (FIRST_UID + user)));
        }
    }

    private RegisteredUser registered(int user) {
        return new RegisteredUser(
                account(user),
                account(user).originalName(),
                0,
                time,
                Optional.empty(),
                RegisteredUser.Provided.NOTHING,
                RegisteredUser.Administered.NEW
                        .withGroups(Set.of("students"), WRITER)
                        .withPassword(user < realPasswords ? realHash : cheapHash, time, WRITER),
                Instant.EPOCH);
    }

    private Map<String, Object> profile(int user) {
        var details = Map.of("name", "Student " + user, "email", name(user) + "@uni.example", "number", "");
        return Map.of(
                "profile", Latest.firstAt(time, details, WRITER),
                "invitationMailed", Latest.initial(Instant.EPOCH),
                "erased", false);
    }

    private static HomeRecord location(int user, int node) {
        return new HomeRecord("n" + node, 1, account(user).value());
    }

    private static Path writeHome(Path directory, int user) throws IOException {
        Path labels = Files.createDirectories(directory.resolve(".labels"));
        HomeLabel label = HomeLabel.NONE.with(account(user)).with(Lineage.start(UUID.randomUUID()));
        Files.writeString(labels.resolve(name(user)), label.text());
        Path home = Files.createDirectory(directory.resolve(name(user)));
        giveTo(user, home);
        return home;
    }

    private void writeCopy(Path directory, int node, int user) throws IOException {
        if (node == homeNode(user)) {
            writeHome(directory, user);
            return;
        }
        Path labels = Files.createDirectories(directory.resolve(".labels"));
        HomeLabel label = HomeLabel.NONE.with(account(user));
        String replica = ".replica." + name(user);
        NodeName thirdNode = new NodeName("n" + (1 + 2 + 3 - node - homeNode(user)));
        HomeLabel ofReplica = label.with(new HomeLabel.Transfer(thirdNode, time, time, ""));
        Files.writeString(labels.resolve(replica), ofReplica.text());
        Path files = Files.createDirectories(directory.resolve(replica).resolve("files"));
        giveTo(user, Files.createFile(files.resolve("notes.txt")));
        giveTo(user, files);
    }

    private static void giveTo(int user, Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", FIRST_UID + user);
        Files.setAttribute(path, "unix:gid", FIRST_UID + user);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }

    private static String line(String key, Object value) {
        return Json.text(Map.of("key", key, "value", value));
    }

    private static List<String> lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).toList();
    }
}
