package org.carrel.feature.publishing.visits;

import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.History;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;

/// Counts an app's visits from the running sessions and the session history of all nodes. The usage ledger goes back
/// further, but it knows an app only by its address, which another app can reuse. Documents have no sessions, so
/// a [VisitCounter] supplies their visits.
public record VisitReport(History history, CallCounter calls, VisitCounter documents, InstantSource time) {
    static final int DAYS = 30;

    /// The maximum number of ended sessions that one report reads. It is within the limit of [History#search].
    static final int MAX_SESSIONS = 4_000;

    PublishedVisits of(PublishedApp app) throws InterruptedException {
        LocalDate first = dayOf(time.instant()).minusDays(DAYS - 1);
        Instant from = first.atStartOfDay(ZoneOffset.UTC).toInstant();
        Map<SessionId, Session> sessions =
                new HashMap<>(history.views().current().sessions());
        HistoryQuery query = new HistoryQuery(
                Optional.empty(),
                Optional.of(app.app()),
                Optional.empty(),
                from,
                HistoryQuery.LATEST,
                HistoryQuery.MAX_LIMIT);
        History.Found ended = history.search(query, _ -> true, MAX_SESSIONS);
        ended.sessions().forEach(it -> sessions.put(it.id(), it));
        LocalDate completeFrom = firstCompleteDay(ended.sessions()).orElse(first);
        List<Session> visits = sessions.values().stream()
                .filter(it -> isVisit(it, app) && !dayOf(it.since()).isBefore(completeFrom))
                .toList();
        Map<LocalDate, Long> byDay = visits.stream()
                .collect(Collectors.groupingBy(it -> dayOf(it.since()), HashMap::new, Collectors.counting()));
        calls.save();
        DocumentVisits read = documents.of(app.guid());
        read.days().forEach(it -> byDay.merge(LocalDate.ofEpochDay(it.epochDay()), it.total(), Long::sum));
        Stream<String> starters = visits.stream()
                .map(Session::owner)
                .filter(UserId.class::isInstance)
                .map(user -> DocumentVisits.readerKey(app.guid(), user));
        return new PublishedVisits(
                first.datesUntil(first.plusDays(DAYS))
                        .map(day -> new PublishedVisits.VisitDay(
                                day.toString(),
                                day.isBefore(completeFrom) ? null : byDay.getOrDefault(day, 0L),
                                calls.callsOn(app.guid(), day)))
                        .toList(),
                Stream.concat(starters, read.readersSince(first.toEpochDay()))
                        .distinct()
                        .count(),
                ended.unreachable().stream().map(NodeName::value).sorted().toList());
    }

    /// If the search was cut off, returns the first day whose sessions were all read.
    private static Optional<LocalDate> firstCompleteDay(List<Session> ended) {
        return ended.size() == MAX_SESSIONS && ended.getLast().state() instanceof SessionState.Ended(var _, var at)
                ? Optional.of(dayOf(at).plusDays(1))
                : Optional.empty();
    }

    private static boolean isVisit(Session session, PublishedApp app) {
        return session.publishedApp().equals(Optional.of(app.guid()))
                && !(session.owner() instanceof Owner.OfApp)
                && !TrialSessionKeys.isTrial(session.key())
                && !session.key().name().startsWith(AppVersion.PREVIEW_PREFIX);
    }

    private static LocalDate dayOf(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }
}
