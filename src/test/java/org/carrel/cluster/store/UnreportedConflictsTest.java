package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.compatibility.RecordTypes;
import org.carrel.domain.replication.Edited;
import org.junit.jupiter.api.Test;

/// Requires every record type to report the changes that a merge discards, or to have a reason why it need not.
class UnreportedConflictsTest {
    private static final Map<String, String> TYPES_BY_REASON = Map.of(
            "Carrel writes the records itself, to note its own work or what it has observed",
            """
            acme-accounts acme-certificates acme-challenges acme-orders alert-notifications alert-reports
            archived-accounts branches conflicts content-keys course-files course-storage deletions disk-use file-users
            handout-deliveries home-additions job-mail last-seen page-errors pin-uses pool-accounts
            provider-profiles published-runs report-failure-notices revision-reports student-work writable-folders
            """,
            "The only changes are to add and to take away, and taking away always wins",
            """
            assignment-supplements deleted-pin-versions deleted-storage discarded-accounts erased-accounts
            group-invitations public-apps quota-grants report-subscriptions retired-pin-versions revoked-nodes
            sign-out-cutoff sign-outs tokens user-sign-outs
            """,
            "The merge adds up the counts of all writers",
            "document-visits published-calls",
            "The record follows the address, whose conflicts `report-addresses` reports",
            "password-recovery",
            "The files of the losing home are set aside, and are returned to their owner",
            "homes",
            "`RevisionAlerts` reports concurrent revisions",
            "revisions",
            "The records are copies of a pin's versions, which nobody edits",
            "kept-pin-versions pin-writes");

    @Test
    void every_record_type_reports_discarded_changes_or_has_a_reason() throws Exception {
        List<String> unreported = RecordTypes.declared().entrySet().stream()
                .filter(type -> !Edited.class.isAssignableFrom(type.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        List<String> exempt = TYPES_BY_REASON.values().stream()
                .flatMap(names -> Stream.of(names.strip().split("\\s+", -1)))
                .toList();

        assertThat(unreported)
                .as("implement Edited, or add the type to TYPES_BY_REASON")
                .containsExactlyInAnyOrderElementsOf(exempt);
    }
}
