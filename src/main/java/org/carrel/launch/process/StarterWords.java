package org.carrel.launch.process;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Boxes;
import org.carrel.launch.Forks.Child;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.SessionDirectory.FileOwner;

/// What is said to the starter and by it; see `StarterWire` for how.
final class StarterWords {
    private StarterWords() {}

    /// Said before all else, by whoever began it.
    /// @param uids    the file that remembers who has which uid
    /// @param engine  the container engine's own socket
    /// @param accounts as in `Directories`
    /// @param pamService as in `Directories`; empty: none
    /// @param rservers sockets to which it opens a gate each
    /// @param gateway who may connect to the socket
    record Setting(
            String boxes,
            String homes,
            String run,
            String uids,
            String socket,
            String engine,
            Map<String, String> accounts,
            String pamService,
            List<String> rservers,
            FileOwner gateway) {
        Setting {
            accounts = Map.copyOf(accounts);
            rservers = List.copyOf(rservers);
        }
    }

    /// One of `ProcessControl`' doings.
    sealed interface Ask {
        /// told `Began` or `Refused`
        record Start(Job job) implements Ask {}

        /// told `Done`
        record Send(Signal signal, Identity to) implements Ask {}

        /// told `Done`
        record Settle(Identity identity) implements Ask {}

        /// told `Used`
        record Measure(Identity identity) implements Ask {}

        /// told `Found`
        record Scan() implements Ask {}

        /// told `Done`
        record Clean(Identity identity) implements Ask {}

        /// told `Done`
        record Forget(SessionId id) implements Ask {}

        /// told frames, then `Done`
        /// @param inUse as in `HomeFiles.packInUse`
        record Pack(Owner user, boolean inUse) implements Ask {}

        /// told `FoundHomes`
        record Homes() implements Ask {}

        /// told `Done`, then frames are awaited, then told `Done`
        record Unpack(Owner user) implements Ask {}

        /// told `Done`
        record SetAside(Owner user) implements Ask {}

        /// told frames, then `Done`; frames are awaited meanwhile
        record ServeCopy(StoredCopy copy, Owner user) implements Ask {}

        /// told frames, then `Done`; frames are awaited meanwhile
        record ReceiveReplica(Owner user, HomeLabel label, long bytesPerSecond) implements Ask {}

        /// told frames, then `Folder`; frames are awaited meanwhile
        record ReceiveBeside(Owner user, String folder, long bytesPerSecond) implements Ask {}

        /// told `Done`
        record RestoreReplica(Owner user) implements Ask {}

        /// told `Done`
        record PruneReplica(Owner user, boolean isObsolete, Instant now) implements Ask {}

        /// told `FoundCopies`
        record Copies() implements Ask {}

        /// told `FoundCopies` with one copy
        record FindCopy(Owner user, StoredCopy.Kind kind) implements Ask {}

        /// told `Changed`
        record Relabel(StoredCopy copy, HomeLabel label) implements Ask {}

        /// told `Changed`
        record Hold(StoredCopy copy, boolean isAccountGone) implements Ask {}

        /// told `Folder`
        record BringBack(StoredCopy held, Owner user, AccountId account, String folder) implements Ask {}

        /// told `FoundR`
        record RSessions() implements Ask {}

        /// told `FoundAt`
        record Whereabouts() implements Ask {}

        /// told `UsedR`
        record MeasureR(RSession session) implements Ask {}

        /// told `Done`
        record SendR(Signal signal, RSession to) implements Ask {}

        /// told `FoundChildren`
        record Children(Identity identity) implements Ask {}

        /// told `Done`
        record EndChild(Identity identity, long connection) implements Ask {}

        /// told `Done`
        record Sweep(Identity identity, String directories) implements Ask {}

        /// told `Furnished` or `Refused`
        record Furnish(SessionId id, HomeRequest home, Map<String, String> files) implements Ask {
            public Furnish {
                files = Job.checked(files);
            }
        }

        /// told `Done`
        record ReplaceFile(SessionId id, String name, String text) implements Ask {}

        /// told `Done`
        record Empty(SessionId id) implements Ask {}

        /// told nothing: what follows is a request to the container engine, and its answer
        record Engine() implements Ask {}

        /// told `Done` or `Refused`
        record AwaitHome(HomeRequest home) implements Ask {}

        /// told `HungFiles`
        record HungFiles() implements Ask {}
    }

    sealed interface Told {
        record Done() implements Told {}

        record Began(Identity identity) implements Told {}

        record Used(Usage usage) implements Told {}

        record Found(List<Identity> all) implements Told {
            public Found {
                all = List.copyOf(all);
            }
        }

        /// @param all whose they are
        record FoundHomes(List<Owner> all) implements Told {
            public FoundHomes {
                all = List.copyOf(all);
            }
        }

        record FoundR(List<RSession> all) implements Told {
            public FoundR {
                all = List.copyOf(all);
            }
        }

        record FoundAt(List<RSession.At> all) implements Told {
            public FoundAt {
                all = List.copyOf(all);
            }
        }

        record UsedR(RSession.Use use) implements Told {}

        record FoundChildren(List<Child> all) implements Told {
            public FoundChildren {
                all = List.copyOf(all);
            }
        }

        record Furnished(Boxes.Box box) implements Told {}

        /// @param all their paths
        record HungFiles(List<String> all) implements Told {
            public HungFiles {
                all = List.copyOf(all);
            }
        }

        record FoundCopies(List<StoredCopy> all) implements Told {
            public FoundCopies {
                all = List.copyOf(all);
            }
        }

        record Changed(boolean isChanged) implements Told {}

        /// @param name of the folder that was created in a home, if any
        record Folder(Optional<String> name) implements Told {}

        /// @param unreadable as `HomeFiles.packInUse` returns them
        record Packed(List<String> unreadable) implements Told {
            public Packed {
                unreadable = List.copyOf(unreadable);
            }
        }

        /// @param sentence for the user: it could not be started
        record Refused(String sentence) implements Told {}

        /// An answer to whatever was asked.
        /// @param sentence for the administrator
        record Failed(String sentence) implements Told {}
    }
}
