package org.carrel.e2e.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Uploads that stay open while other actions take place. They must fail if their user loses access in the meantime.
final class SlowUploads {
    /// The time that a gateway gets to check its open requests again.
    private static final Duration RECHECK_TIME = Duration.ofSeconds(20);
    private static final int MAX_OPEN = 3;

    private final Homes homes;
    private final List<Upload> open = new ArrayList<>();

    private record Upload(Gateway at, Account user, String token, String file, Socket socket) {
        boolean isAllowed() {
            return user.isActiveAt(at) && user.tokens.get(token).isGrantedAt(at);
        }
    }

    SlowUploads(Homes homes) {
        this.homes = homes;
    }

    /// Sends everything except the last byte.
    String start(Gateway at, Account user) throws Exception {
        Picker.onlyIf(open.size() < MAX_OPEN && open.stream().noneMatch(it -> it.user == user));
        String file = homes.newFile(user);
        String token = user.tokenAt(at).orElseThrow();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), at.node().port);
        open.add(new Upload(at, user, token, file, socket));
        socket.setSoTimeout((int) RECHECK_TIME.toMillis());
        String request = String.join(
                "\r\n",
                "POST /api/v1/" + Homes.route("/content", file) + " HTTP/1.1",
                "Host: localhost:" + at.node().port,
                "Authorization: Bearer " + token,
                "Content-Type: application/octet-stream",
                "Content-Length: " + (file.length() + 1),
                "",
                file);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return "started to upload " + file + " as " + user;
    }

    /// @return the violations
    List<String> finishAll() {
        List<String> violations = new ArrayList<>();
        for (Upload upload : open) {
            if (!finish(upload)) continue;
            Log.line("%s: finished the upload of %s", upload.at, upload.file);
            if (upload.isAllowed()) upload.user.files.put(upload.file, upload.file);
            else
                violations.add(
                        "STALE: the upload of " + upload.file + " succeeded after " + upload.user + " had lost access");
        }
        open.clear();
        return violations;
    }

    /// @return whether the upload was acknowledged
    private static boolean finish(Upload upload) {
        try (Socket socket = upload.socket) {
            if (!upload.isAllowed() && isEndedByGateway(socket)) return false;
            socket.getOutputStream().write('\n');
            String success = "HTTP/1.1 204";
            return success.equals(
                    new String(socket.getInputStream().readNBytes(success.length()), StandardCharsets.UTF_8));
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isEndedByGateway(Socket socket) throws IOException {
        try {
            socket.getInputStream().read();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }
}
