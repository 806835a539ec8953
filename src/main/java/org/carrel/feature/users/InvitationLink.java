package org.carrel.feature.users;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Formatting;
import org.carrel.domain.text.Csv;
import org.jspecify.annotations.Nullable;

/// A row in the output of `carrel user import` and `carrel user links`.
record InvitationLink(
        @Nullable String user,
        @Nullable String name,
        @Nullable String link,
        @Nullable String email,
        @Nullable Instant expires) {
    static void print(List<InvitationLink> links, boolean csv, CommandEnvironment environment) {
        if (csv) environment.out().println("user,name,link,email,expires");
        for (InvitationLink each : links)
            environment.out().println(csv ? each.csv() : Formatting.clean(each.user + "  " + each.link));
        if (!links.isEmpty())
            environment
                    .err()
                    .println("Each link lets one user set a password. Anyone who has a link can sign in as that user.");
    }

    private String csv() {
        return Stream.of(user, name, link, email, expires)
                .map(cell -> Csv.cell(Objects.toString(cell, "")))
                .collect(Collectors.joining(","));
    }
}
