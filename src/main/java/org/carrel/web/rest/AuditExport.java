package org.carrel.web.rest;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.cluster.AuditTrail;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Csv;

/// Streams every audit log entry that matches a query as CSV, one page of entries at a time.
record AuditExport(AuditTrail trail, AuditQuery firstPage) implements Answer.Download.Content {
    private static final List<String> COLUMNS =
            List.of("time", "node", "what", "who", "outcome", "user", "owner", "app", "from", "more");

    @Override
    public void writeTo(OutputStream stream) throws IOException, InterruptedException {
        Writer out = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8));
        out.write(Csv.BYTE_ORDER_MARK + String.join(",", COLUMNS) + "\r\n");
        Set<NodeName> missing = new HashSet<>();
        for (Optional<AuditQuery> page = Optional.of(firstPage); page.isPresent(); ) {
            AuditTrail.Found found = trail.find(page.get());
            // The file must show its own gaps, because its reader may never see the page's warning.
            for (NodeName node : found.unreachable())
                if (missing.add(node))
                    out.write(row(Map.of(
                            "node", node.value(), "what", "entries-missing", "outcome", "the node did not respond")));
            for (AuditTrail.Written entry : found.entries()) out.write(row(cells(entry)));
            out.flush();
            page = found.older().map(firstPage::endingBefore);
        }
    }

    private static Map<String, String> cells(AuditTrail.Written entry) {
        AuditLine line = entry.line();
        Map<String, String> more = new LinkedHashMap<>(line.more());
        Map<String, String> cells = new LinkedHashMap<>();
        Stream.of("user", "owner", "app", "from")
                .filter(more::containsKey)
                .forEach(name -> cells.put(name, more.remove(name)));
        cells.put("time", line.mark().time().toString());
        cells.put("node", entry.node().value());
        cells.put("what", line.what());
        cells.put("who", line.who());
        cells.put("outcome", line.outcome());
        cells.put("more", Json.text(more));
        return cells;
    }

    private static String row(Map<String, String> cells) {
        return COLUMNS.stream()
                .map(column -> Csv.cell(cells.getOrDefault(column, "")))
                .collect(Collectors.joining(",", "", "\r\n"));
    }
}
