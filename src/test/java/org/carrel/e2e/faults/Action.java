package org.carrel.e2e.faults;

import java.util.List;

/// What users and administrators do at random. An action changes the model only after the cluster has acknowledged it.
enum Action {
    ADD_USER(6, (it, at) -> it.users.addUser(at), "addUser"),
    REMOVE_USER(1, (it, at) -> it.users.removeUser(at, it.pick.account(at)), "removeUser"),
    DISABLE(2, (it, at) -> it.users.setEnabled(at, it.pick.user(at), false), "disableUser"),
    ENABLE(6, (it, at) -> it.users.setEnabled(at, it.pick.disabledUser(at), true), "enableUser"),
    CHANGE_GROUP(
            8, (it, at) -> it.users.changeGroup(at, it.pick.account(at), it.pick.any(Account.GROUPS)), "setGroups"),
    SET_PASSWORD(1, (it, at) -> it.users.setPassword(at, it.pick.userWithKnownPassword(at)), "setPassword"),
    CHANGE_OWN_PASSWORD(
            1, (it, at) -> it.users.changeOwnPassword(at, it.pick.userWithKnownPassword(at)), "changePassword"),
    RESET_PASSWORD(
            1,
            (it, at) -> it.users.resetPassword(at, it.pick.userWithKnownPassword(at)),
            "inviteUser",
            "page /invitation"),
    FORGET_PASSWORD(
            2,
            (it, at) -> it.resetLinks.forgetPassword(at),
            "setEmail",
            "confirmEmail",
            "removeEmail",
            "page /forgot-password"),
    REUSE_RESET_LINK(1, (it, at) -> it.resetLinks.reuseLink(at), "page /reset-password"),
    CREATE_TOKEN(3, (it, at) -> it.users.createToken(at, it.pick.userWithKnownPassword(at)), "makeToken"),
    REVOKE_TOKEN(2, (it, at) -> it.users.revokeToken(at, it.pick.user(at)), "revokeToken"),
    SIGN_IN(1, (it, at) -> it.users.signIn(at, it.pick.userWithKnownPassword(at)), "page /sign-in"),
    SIGN_OUT(1, (it, at) -> it.users.signOut(at, it.pick.account(at)), "signOutUser"),
    SIGN_OUT_BROWSER(1, (it, at) -> it.users.signOutBrowser(at, it.pick.user(at)), "page /sign-out"),
    INVITE_CLASS(1, (it, at) -> it.grants.inviteClass(at), "inviteMany"),
    GRANT_QUOTA(1, (it, at) -> it.grants.grantQuota(at), "grantMore"),
    STORE_SECRET(1, (it, at) -> it.grants.storeSecret(at), "setSecret"),
    APPROVE_EDITOR(1, (it, at) -> it.grants.changeApproval(at, it.pick.oneIn(2)), "approveSecrets", "revokeSecrets"),
    REVOKE_GRANT(2, (it, at) -> it.grants.revoke(at), "endInvitations", "endGrant", "deleteSecret"),
    END_TERM(1, (it, at) -> it.departures.endTerm(at), "carrel end-term", "archiveMember", "eraseMember"),
    HAND_OVER(2, (it, at) -> it.departures.handOver(at), "handOverUser"),

    WRITE_FILE(5, (it, at) -> it.homes.writeFile(at, it.pick.user(at)), "startSession", "stopSession"),
    UPLOAD_FILE(4, (it, at) -> it.homes.uploadFile(at, it.pick.user(at), ""), "uploadFile"),
    START_SLOW_UPLOAD(3, (it, at) -> it.uploads.start(at, it.pick.user(at)), "uploadFile"),
    RENAME_FILE(1, (it, at) -> it.homes.renameFile(at, it.pick.user(at)), "createFolder", "renameFile"),
    COPY_FILE(1, (it, at) -> it.homes.copyFile(at, it.pick.user(at)), "copyFile"),
    UNPACK_FILE(1, (it, at) -> it.homes.unpackFile(at, it.pick.user(at)), "unpackFile"),
    DELETE_FILE(2, (it, at) -> it.homes.deleteFile(at, it.pick.user(at)), "deleteFile"),
    RESTORE_FILE(2, (it, at) -> it.homes.restoreFile(at), "restoreFile"),
    LIST_VERSIONS(4, (it, at) -> it.homes.listVersions(at)),
    MOVE_HOME(2, (it, at) -> it.homes.moveHome(at, it.anyGateway()), "moveHome"),
    MOVE_HOME_BY_DRAIN(3, (it, at) -> it.drains.workOnDrainedNode(at), "drainNode", "undrainNode"),
    FAIL_OVER(8, (it, at) -> it.homes.failOver(at, it.pick.user(at)), "restoreHome"),
    UPLOAD_FOLDER(4, (it, at) -> it.folders.upload(at), "uploadFolder"),
    WRITE_IN_FOLDER(2, (it, at) -> it.folders.write(at)),

    PUBLISH(1, (it, at) -> it.apps.publish(at), "createPublished"),
    CHANGE_AUDIENCE(3, (it, at) -> it.apps.changeAudience(at), "permitPublished"),
    DELETE_APP(1, (it, at) -> it.apps.deleteApp(at), "deletePublished"),
    WRITE_PIN(
            2,
            (it, at) -> it.content.writePin(at),
            "POST /__api__/v1/content/*/bundles",
            "POST /__api__/v1/content/*/deploy"),
    DELETE_PIN_VERSION(1, (it, at) -> it.content.deletePinVersion(at), "DELETE /__api__/v1/content/*/bundles/*"),
    SET_SCHEDULE(4, (it, at) -> it.content.setSchedule(at), "setSchedule"),
    REMOVE_SCHEDULE(3, (it, at) -> it.content.removeSchedule(at), "removeSchedule"),
    START_RUN(1, (it, at) -> it.content.startRun(at), "startRun", "startCustomRun", "stopRun"),
    DELETE_OUTPUT(1, (it, at) -> it.content.deleteOutput(at), "deleteOutput"),
    SET_TITLE(1, (it, at) -> it.content.setTitle(at), "renamePublished"),
    SET_DESCRIPTION(1, (it, at) -> it.content.setDescription(at), "describePublished"),
    SET_OPTION(1, (it, at) -> it.content.setOption(at), "setPublishedOption"),
    SET_TRUST(1, (it, at) -> it.content.setTrust(at, it.pick.oneIn(2)), "trustPublished"),
    CHANGE_VARIABLE(1, (it, at) -> it.content.changeVariable(at), "setVariables"),

    PLAN_COURSE(4, (it, at) -> it.courses.create(at), "planCourse"),
    RENAME_COURSE(1, (it, at) -> it.courses.rename(at), "changeCourse"),
    DELETE_COURSE(1, (it, at) -> it.courses.delete(at), "deleteCourse"),
    ENROLL(7, (it, at) -> it.courses.enroll(at), "inviteMember", "joinCourse"),
    UNENROLL(2, (it, at) -> it.courses.unenroll(at), "removeMember", "leaveCourse"),
    HAND_OUT(2, (it, at) -> it.assignments.handOut(at), "handOut", "scheduleHandout"),
    ANSWER(4, (it, at) -> it.assignments.answer(at), "uploadFile"),
    EXTEND_DEADLINE(3, (it, at) -> it.assignments.extendDeadline(at), "setDeadline"),
    COLLECT(4, (it, at) -> it.assignments.collect(at), "collectWork", "setDeadline"),
    EXTEND_FOR_STUDENT(1, (it, at) -> it.assignments.extendForStudent(at), "extendDeadline"),
    CORRECT_HANDOUT(1, (it, at) -> it.assignments.correct(at), "correctHandout"),
    RETURN_FEEDBACK(2, (it, at) -> it.assignments.returnFeedback(at), "returnFeedback"),
    DELETE_ASSIGNMENT(1, (it, at) -> it.assignments.delete(at), "deleteAssignment"),
    DELETE_COURSE_FILES(1, (it, at) -> it.assignments.deleteUnusedFiles(at), "deleteCourseFiles"),

    START_JOB(3, (it, at) -> it.jobs.start(at, it.pick.user(at)), "startJob"),
    REPEAT_JOB(3, (it, at) -> it.jobs.repeat(at), "startJob"),
    START_LONG_SESSION(6, (it, at) -> it.longSessions.start(at), "startSession"),
    RENAME_APPS(2, (it, at) -> it.settings.renameApps(at), "carrel apply", "applyRevision", "uploadRevisionFile"),
    EXCLUDE_STAFF(1, (it, at) -> it.settings.changeAudience(at, false), "carrel apply"),
    ADMIT_STAFF(3, (it, at) -> it.settings.changeAudience(at, true), "carrel apply"),
    ROLL_BACK(1, (it, at) -> it.settings.rollBack(at), "carrel apply"),
    REWRITE_IN_PLACE(2, (it, at) -> it.settings.rewriteInPlace(at, it.pick));

    interface Step {
        /// @return the line for the action log
        String perform(Scenario scenario, Gateway at) throws Exception;
    }

    /// How often the action is chosen, relative to the others.
    final int weight;
    final Step step;
    /// The routes and commands that the action uses, as `FaultCoverageTest` names them.
    final List<String> operations;

    Action(int weight, Step step, String... operations) {
        this.weight = weight;
        this.step = step;
        this.operations = List.of(operations);
    }
}
