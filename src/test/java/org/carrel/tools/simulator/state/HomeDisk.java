package org.carrel.tools.simulator.state;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.StoredCopies;

/// An in-memory disk with the homes, replicas and held copies of one node. Each file is represented by a number.
/// Snapshots and permanently archived directories are not modeled, so a file that exists only in those counts as lost.
final class HomeDisk implements StoredCopies {
    private final Map<Place, Directory> directories = new TreeMap<>(
            Comparator.comparing(Place::user).thenComparing(Place::kind).thenComparing(Place::time));
    private final BooleanSupplier isFull;
    private int heldCount;

    private record Place(Owner user, Kind kind, String time) {
        static Place of(StoredCopy copy) {
            return new Place(copy.user(), copy.kind(), copy.time());
        }
    }

    /// @param exists false if only the label is left
    record Directory(HomeLabel label, boolean exists, Set<Integer> files) {
        static final Directory NONE = new Directory(HomeLabel.NONE, false, Set.of());

        Directory(HomeLabel label, Set<Integer> files) {
            this(label, true, files);
        }

        Directory with(HomeLabel other) {
            return new Directory(other, exists, files);
        }
    }

    HomeDisk(BooleanSupplier isFull) {
        this.isFull = isFull;
    }

    @Override
    public List<StoredCopy> all() {
        return directories.keySet().stream().map(this::copyAt).toList();
    }

    @Override
    public StoredCopy find(Owner user, Kind kind) {
        return copyAt(new Place(user, kind, ""));
    }

    private StoredCopy copyAt(Place place) {
        Directory directory = directories.getOrDefault(place, Directory.NONE);
        Content content = directory.files.isEmpty() ? Content.EMPTY : Content.FILES;
        return new StoredCopy(
                place.user, place.kind, place.time, directory.exists ? content : Content.MISSING, directory.label);
    }

    Directory read(StoredCopy copy) {
        return directories.getOrDefault(Place.of(copy), Directory.NONE);
    }

    Directory home(Owner user) {
        return read(find(user, Kind.HOME));
    }

    void write(StoredCopy copy, Directory directory) throws IOException {
        if (isFull.getAsBoolean()) throw new IOException("No space left on device");
        if (directory.equals(Directory.NONE)) directories.remove(Place.of(copy));
        else directories.put(Place.of(copy), directory);
    }

    void install(Owner user, Directory directory) throws IOException {
        write(find(user, Kind.HOME), new Directory(directory.label.withoutTransfer(), directory.files));
    }

    void addToHome(Owner user, Set<Integer> files) throws IOException {
        Set<Integer> all = new HashSet<>(home(user).files);
        all.addAll(files);
        write(find(user, Kind.HOME), new Directory(home(user).label, all));
    }

    /// Deletes the directory but keeps its label.
    void lose(StoredCopy copy) {
        directories.put(Place.of(copy), new Directory(copy.label(), false, Set.of()));
    }

    void erase() {
        directories.clear();
    }

    void collectFiles(Set<Integer> into) {
        directories.values().forEach(directory -> into.addAll(directory.files));
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        if (!read(copy).label.equals(copy.label())) return false;
        boolean isDiscarded = copy.kind() == Kind.HELD && label.equals(HomeLabel.NONE);
        write(copy, isDiscarded ? Directory.NONE : read(copy).with(label));
        return true;
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        Directory directory = read(copy);
        if (!directory.label.equals(copy.label())) return false;
        boolean keepsAccount = copy.kind() == Kind.REPLICA && !isAccountGone;
        write(copy, keepsAccount ? Directory.NONE.with(copy.label().accountOnly()) : Directory.NONE);
        String time = "20300101-%06d-000".formatted(++heldCount);
        if (!directory.files.isEmpty()) directories.put(new Place(copy.user(), Kind.HELD, time), directory);
        return true;
    }

    @Override
    public Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException {
        Directory home = home(user);
        if (home.label.isOfOtherAccountThan(Optional.of(account)))
            throw new IOException("the home directory of " + user + " belongs to another account");
        if (home.exists) addToHome(user, read(held).files);
        else install(user, read(held).with(held.label().with(account)));
        write(held, Directory.NONE);
        return home.exists ? Optional.of(folder) : Optional.empty();
    }
}
