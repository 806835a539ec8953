package org.carrel.feature.compat.maat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.carrel.launch.OsHost;
import org.carrel.launch.OsProcess;

/// Writes the response of `/v1/data` in the psutil-based format of the original Maât agent. Times are fractional
/// seconds since the Unix epoch, sizes are in bytes, and ratios are percentages.
///
/// ```
/// {"processes": {user: [{username, cpu_percent, memory_percent,
///                        memory_info: {rss, vms, shared, text, lib, data, dirty},
///                        pid, ppid, create_time, cwd, num_threads, cmdline: [argument, …], exe, name}, …]},
///  "nb_process": n, "processes_timestamp": t,
///  "requests": {user: [t, …]}, "nb_requests": n, "requests_timestamp": t,
///  "nb": nb_process + nb_requests,
///  "host": {cpu_percent, cpu_nb, memory_total, memory_used, memory_free, memory_available, memory_percent,
///           swap_total, swap_used, swap_free, swap_percent}, "host_timestamp": t,
///  "timestamp": t, "max_process_by_user": n}
/// ```
///
/// `memory_info` is an object. `cwd` and `exe` are `null` if Carrel has no permission to read them. `lib` and `dirty`
/// are always 0, as in Linux since version 2.6. Users without processes or requests are omitted.
final class MaatDataJson {
    private static final JsonFactory JSON = new JsonFactory();

    private MaatDataJson() {}

    static byte[] of(
            ProcessSnapshots.Snapshot snapshot,
            SortedMap<String, List<Instant>> requests,
            Instant changed,
            int maxProcessesPerUser,
            Instant now)
            throws IOException {
        int processes =
                snapshot.processes().values().stream().mapToInt(List::size).sum();
        int requested = requests.values().stream().mapToInt(List::size).sum();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(4 << 10);
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeNumberField("processes_timestamp", seconds(snapshot.at()));
            json.writeObjectFieldStart("processes");
            for (Map.Entry<String, List<OsProcess>> user : snapshot.processes().entrySet()) {
                json.writeArrayFieldStart(user.getKey());
                for (OsProcess process : user.getValue()) writeProcess(json, process, snapshot.host());
                json.writeEndArray();
            }
            json.writeEndObject();
            json.writeNumberField("nb_process", processes);
            json.writeObjectFieldStart("requests");
            for (Map.Entry<String, List<Instant>> user : requests.entrySet()) {
                json.writeArrayFieldStart(user.getKey());
                for (Instant requestedAt : user.getValue()) json.writeNumber(seconds(requestedAt));
                json.writeEndArray();
            }
            json.writeEndObject();
            json.writeNumberField("nb_requests", requested);
            json.writeNumberField("requests_timestamp", seconds(changed));
            json.writeNumberField("nb", processes + requested);
            writeHost(json, snapshot.host());
            json.writeNumberField("host_timestamp", seconds(snapshot.at()));
            json.writeNumberField("timestamp", seconds(now));
            json.writeNumberField("max_process_by_user", maxProcessesPerUser);
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void writeProcess(JsonGenerator json, OsProcess process, OsHost host) throws IOException {
        json.writeStartObject();
        json.writeStringField("username", process.user());
        json.writeNumberField("cpu_percent", roundToTenths(process.cpuPercent()));
        json.writeNumberField("memory_percent", percentage(process.memory().resident(), host.memory()));
        json.writeObjectFieldStart("memory_info");
        json.writeNumberField("rss", process.memory().resident());
        json.writeNumberField("vms", process.memory().virtual());
        json.writeNumberField("shared", process.memory().shared());
        json.writeNumberField("text", process.memory().text());
        json.writeNumberField("lib", 0);
        json.writeNumberField("data", process.memory().data());
        json.writeNumberField("dirty", 0);
        json.writeEndObject();
        json.writeNumberField("pid", process.pid());
        json.writeNumberField("ppid", process.parent());
        json.writeNumberField("create_time", seconds(process.created()));
        json.writeStringField("cwd", process.cwd().orElse(null));
        json.writeNumberField("num_threads", process.threads());
        json.writeArrayFieldStart("cmdline");
        for (String argument : process.arguments()) json.writeString(argument);
        json.writeEndArray();
        json.writeStringField("exe", process.exe().orElse(null));
        json.writeStringField("name", process.name());
        json.writeEndObject();
    }

    private static void writeHost(JsonGenerator json, OsHost host) throws IOException {
        json.writeObjectFieldStart("host");
        json.writeNumberField("cpu_percent", roundToTenths(host.cpuPercent()));
        json.writeNumberField("cpu_nb", host.cores());
        json.writeNumberField("memory_total", host.memory());
        json.writeNumberField("memory_used", host.used());
        json.writeNumberField("memory_free", host.free());
        json.writeNumberField("memory_available", host.available());
        json.writeNumberField(
                "memory_percent", roundToTenths(percentage(host.memory() - host.available(), host.memory())));
        json.writeNumberField("swap_total", host.swap());
        json.writeNumberField("swap_used", host.swap() - host.swapFree());
        json.writeNumberField("swap_free", host.swapFree());
        json.writeNumberField("swap_percent", roundToTenths(percentage(host.swap() - host.swapFree(), host.swap())));
        json.writeEndObject();
    }

    private static double percentage(long part, long whole) {
        return whole <= 0 ? 0 : 100.0 * part / whole;
    }

    private static double roundToTenths(double percent) {
        return Math.round(percent * 10) / 10.0;
    }

    /// Converts an instant to epoch seconds with microsecond precision, which is as much as a double can hold.
    private static double seconds(Instant at) {
        return at.getEpochSecond() + at.getNano() / 1_000 / 1e6;
    }
}
