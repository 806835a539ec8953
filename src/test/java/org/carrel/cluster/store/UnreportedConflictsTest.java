package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.compatibility.RecordTypes;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Edited;
import org.junit.jupiter.api.Test;

/// Requires every record type, and every field of the types that report, to report the changes that a merge
/// discards, or to have a reason why it need not.
class UnreportedConflictsTest {
    private static final Map<String, String> TYPES_BY_REASON = Map.of(
            "Carrel writes the records itself, to note its own work or what it has observed",
            """
            acme-accounts acme-certificates acme-challenges acme-orders alert-notifications alert-reports
            archived-accounts branches conflicts content-keys course-files course-storage deletions disk-use file-users
            handout-deliveries home-additions home-moves job-mail last-seen page-errors pin-uses pool-accounts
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

    /// The fields that `editedFields` or `editedRights` returns.
    private static final String REPORTED_FIELDS = """
            Administered.enabled Administered.memberships Administered.password Announcement.notice
            AppDetails.memoryLimit AppDetails.picture AppLabels.address AppLabels.description AppLabels.name
            AppLabels.title AppRecord.trusted AppRights.everybody AppRights.groups AppRights.owners AppRights.viewers
            Assignment.deadline Chosen.address CourseRecord.apps CourseRecord.editors CourseRecord.groups
            CourseRecord.people CourseRecord.reserve CourseRecord.times CourseRecord.title CourseRecord.warm
            Enrollment.offered EnvironmentRecord.newest FolderContent.newest HandOver.heir OptionValues.flags
            OptionValues.lists OptionValues.numbers PoolOverride.serving PoolOverride.size ScheduleRecord.setting
            ScheduledAssignment.start Stored.deployment Stored.profile Stored.range StudentProgress.extension
            UserSecrets.approvedApps Variable.setting
            """;

    private static final Map<String, String> FIELDS_BY_REASON = Map.of(
            "Nobody edits the field after the record is created",
            """
            AppRecord.created AppRecord.guid AppRecord.id AppRecord.publisher Assignment.definition Enrollment.account
            Enrollment.course RegisteredUser.generation RegisteredUser.id RegisteredUser.since RegisteredUser.subject
            StudentProgress.expires
            """,
            "Carrel writes the field itself, to note its own work or what it has observed",
            """
            Administered.legacyRevision AppRecord.changes AppRecord.uploaders Assignment.collections Assignment.gateway
            Chosen.requestedAt CourseRecord.changes Enrollment.created EnvironmentRecord.active PoolOverride.changes
            RegisteredUser.provided RegisteredUser.seen RegisteredUser.user ScheduledAssignment.usedStart
            Stored.invitationMailed StudentProgress.changes StudentProgress.problem StudentProgress.received
            """,
            "A deletion always wins, and `wasDeleted` reports the changes that it discards",
            "Administered.removed AppRecord.deleted Assignment.deleted CourseRecord.deleted Stored.erased",
            "The field follows a reported field of the same record",
            "CourseRecord.allowedApps Enrollment.accepted HandOver.ownedOnly Variable.present",
            "The listed name is only a label, and the confirmation follows the user's address",
            "Enrollment.confirmation Enrollment.listedName",
            "The merge keeps the entries of both sides, and `live-deployments` reports the live version",
            "AppRecord.history",
            "Any owner's approval is enough, and an approval of another revision counts as missing",
            "OptionValues.approvals");

    private static final Map<String, String> INDEPENDENT_BY_REASON = Map.of(
            "The record belongs to no user, item, course or assignment",
            "Announcement EnvironmentRecord FolderContent PoolOverride",
            "The record has a deletion marker of its own",
            "AppRecord CourseRecord RegisteredUser UserProfiles$Stored",
            "A hand-over follows the removal of its account",
            "UserRegistry$HandOver",
            "The item's own record reports a deployment that loses to a deletion",
            "LiveDeployments$Stored");

    @Test
    void every_record_type_reports_discarded_changes_or_has_a_reason() throws Exception {
        List<String> unreported = RecordTypes.declared().entrySet().stream()
                .filter(type -> !Edited.class.isAssignableFrom(type.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        List<String> exempt = names(TYPES_BY_REASON.values().stream());

        assertThat(unreported)
                .as("implement Edited, or add the type to TYPES_BY_REASON")
                .containsExactlyInAnyOrderElementsOf(exempt);
    }

    @Test
    void every_reporting_type_says_which_deletions_discard_it() throws Exception {
        List<String> independent = RecordTypes.declared().values().stream()
                .filter(type -> Edited.class.isAssignableFrom(type) && !Dependent.class.isAssignableFrom(type))
                .map(type -> type.getName().substring(type.getPackageName().length() + 1))
                .toList();

        assertThat(independent)
                .as("implement Dependent, or add the class to INDEPENDENT_BY_REASON")
                .isSubsetOf(names(INDEPENDENT_BY_REASON.values().stream()));
    }

    @Test
    void every_field_of_a_reporting_type_is_reported_or_has_a_reason() throws Exception {
        List<String> listed = names(Stream.concat(Stream.of(REPORTED_FIELDS), FIELDS_BY_REASON.values().stream()));
        Set<String> found = new TreeSet<>();
        for (Class<?> type : RecordTypes.declared().values())
            if (Edited.class.isAssignableFrom(type)) addFields(type, listed, found);

        assertThat(found)
                .as("report the field through Edited and add it to REPORTED_FIELDS, or add it to FIELDS_BY_REASON")
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    /// A part with a merge of its own counts field by field, unless it is listed as a whole.
    private static void addFields(Class<?> type, List<String> listed, Set<String> found) {
        for (RecordComponent field : type.getRecordComponents()) {
            String name = type.getSimpleName() + "." + field.getName();
            if (!listed.contains(name) && valueType(field) instanceof Class<?> part && hasOwnMerge(part))
                addFields(part, listed, found);
            else found.add(name);
        }
    }

    private static Type valueType(RecordComponent field) {
        return field.getType().equals(Map.class) && field.getGenericType() instanceof ParameterizedType map
                ? map.getActualTypeArguments()[1]
                : field.getType();
    }

    private static boolean hasOwnMerge(Class<?> type) {
        return type.isRecord()
                && !type.getPackageName().equals(Edited.class.getPackageName())
                && Stream.of(type.getDeclaredMethods())
                        .anyMatch(it -> it.getName().equals("merged"));
    }

    private static List<String> names(Stream<String> lists) {
        return lists.flatMap(list -> Stream.of(list.strip().split("\\s+", -1))).toList();
    }
}
