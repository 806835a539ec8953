package org.carrel.feature.files.web;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.Require;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.service.FileManager.Place;
import org.carrel.launch.GroupFolder;
import org.carrel.web.rest.ApiCall;

/// Reads the places that a call names, and decides whether the caller may use them.
/// @param mayAdd whether a user has an app that keeps files
record FileCall(ApiCall api, AccountId account, GroupFolders folders, Predicate<Principal> mayAdd) {
    private static final int MAX_SELECTED = 500;

    /// A member who only views apps gets no group folder here, because those apps decide what they show of it.
    List<GroupFolder> groupFolders(Principal caller) {
        return mayAdd.test(caller) ? folders.of(account) : List.of();
    }

    Place place() {
        return place("folder", "path");
    }

    /// Returns a place that is not the home or the group folder itself.
    Place entry() {
        Place place = place();
        if (place.path().isRoot()) throw api.refuse(400, "path: is required");
        return place;
    }

    Place destination() {
        return forAdding(place("to-folder", "to"));
    }

    private Place place(String folderParameter, String pathParameter) {
        return new Place(
                account,
                api.parameter(folderParameter).map(this::groupFolder),
                api.value(pathParameter, HomePath::new).orElse(HomePath.ROOT));
    }

    private GroupFolder groupFolder(String name) {
        GroupFolder folder = groupFolders(api.caller()).stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .orElseThrow(() -> api.refuse(
                        404,
                        "not-found",
                        Message.of("files.no-group-folder", "you have no group folder with this name")));
        api.recheckWith(caller -> groupFolders(caller).contains(folder));
        return folder;
    }

    Place forChanging(Place place) {
        if (place.folder().filter(it -> !it.writable()).isPresent())
            throw api.refuse(
                    403,
                    "read-only",
                    Message.of("files.read-only", "this group folder is read-only; copy the files to your home"));
        return place;
    }

    Place forAdding(Place place) {
        if (!mayAdd.test(api.caller()))
            throw api.refuse(
                    403,
                    "no-file-apps",
                    Message.of("files.no-file-apps", "you cannot add files, because none of your apps keeps files"));
        api.recheckWith(mayAdd);
        return forChanging(place);
    }

    FileSource source() {
        Optional<FileSource> version = api.value("version", FileSource.Snapshot::parse);
        if (version.isPresent() && api.parameter("folder").isPresent())
            throw api.refuse(400, "version: a group folder has no versions");
        return version.orElse(FileSource.HOME);
    }

    Optional<List<HomePath>> selection(HomePath folder) {
        return api.value("names", text -> {
            List<String> names = List.of(text.split("/", -1));
            Require.require(
                    names.size() <= MAX_SELECTED && !names.contains(""), "must have 1 to " + MAX_SELECTED + " names");
            return names.stream().distinct().map(folder::resolve).toList();
        });
    }

    Locale language() {
        return Locale.forLanguageTag(
                api.head().header("Accept-Language").orElse("").split("[,;]", 2)[0]);
    }
}
