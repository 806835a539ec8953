package org.carrel.feature.usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import org.carrel.base.file.CaFile;
import org.carrel.base.file.WriteFault;
import org.postgresql.ds.PGSimpleDataSource;
import org.sqlite.SQLiteConfig;

/// A database with the ledger's tables in it: a file of this node, or a server for all. Each connection is its
/// opener's.
public interface Books {
    /// Without it being there yet, its tables are made.
    /// @throws SQLException in words for an administrator
    Connection open() throws SQLException;

    /// The same for who only reads, however long, and keeps nobody from writing.
    default Connection openToRead() throws SQLException {
        return open();
    }

    /// for people
    String name();

    /// What broke, for an administrator. A library that is gone breaks whatever first needs a class of it.
    static String why(Throwable broken) {
        return switch (broken) {
            case SQLException said -> String.valueOf(said.getMessage());
            case LinkageError gone ->
                "part of the Carrel installation is missing or damaged (" + gone + "); reinstall and restart Carrel";
            default -> broken.toString();
        };
    }

    /// SQLite, for whoever runs this program only. The first connection loads its library.
    /// @param directory made when missing
    static Books file(Path directory) {
        return new FileBooks(directory);
    }

    /// Moves the file of that directory, while nobody has it open, and what SQLite keeps beside it.
    /// @param aside in the same file system, made when needed
    /// @return whether there was one
    static boolean layAside(Path directory, Path aside) throws IOException {
        if (!Files.exists(directory.resolve(FileBooks.NAME))) return false;
        Files.createDirectories(aside);
        for (String beside : List.of("-wal", "-shm", "")) {
            Path file = directory.resolve(FileBooks.NAME + beside);
            if (Files.exists(file))
                Files.move(file, aside.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        return true;
    }

    /// Adds what the file of another directory has and this one's hasn't, while nobody has either open.
    static void merge(Path directory, Path other) throws IOException {
        try (Connection connection = file(directory).open();
                PreparedStatement attach = connection.prepareStatement("attach ? as other");
                Statement statement = connection.createStatement()) {
            // one of an older Carrel gets the tables of today
            file(other).open().close();
            attach.setString(1, other.resolve(FileBooks.NAME).toString());
            attach.execute();
            for (String table : List.of("spell", "run", "arrival"))
                statement.execute("insert or ignore into main." + table + " select * from other." + table);
        } catch (SQLException | LinkageError broken) {
            throw new IOException("could not restore the ledger: " + why(broken), broken);
        }
    }

    /// @param url as PostgreSQL's own driver takes it, `jdbc:postgresql://host/database`
    static Books server(String url, String user, String password) {
        return new ServerBooks(url, user, password);
    }

    final class FileBooks implements Books {
        static final String NAME = "ledger.db";
        /// twice what it has
        private static final int LIBRARY_BYTES = 2 << 20;
        private static volatile boolean isLoaded;

        private static final Duration BUSY = Duration.ofSeconds(10);
        private final Path directory;
        private volatile boolean upgraded;

        private FileBooks(Path directory) {
            this.directory = directory;
        }

        @Override
        public Connection open() throws SQLException {
            prepare();
            Connection connection = connect(SQLiteConfig.TransactionMode.IMMEDIATE);
            return upgraded ? connection : upgrade(connection);
        }

        @Override
        public Connection openToRead() throws SQLException {
            if (!upgraded) open().close();
            return connect(SQLiteConfig.TransactionMode.DEFERRED);
        }

        /// @param mode whoever is to write takes the one lock for it at once, instead of failing half way
        private Connection connect(SQLiteConfig.TransactionMode mode) throws SQLException {
            SQLiteConfig config = new SQLiteConfig();
            config.setJournalMode(SQLiteConfig.JournalMode.WAL); // who reads doesn't wait for who writes
            config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL); // a power cut may take the last seconds
            config.setBusyTimeout((int) BUSY.toMillis());
            config.setTransactionMode(mode);
            Connection connection = config.createConnection("jdbc:sqlite:" + directory.resolve(NAME));
            isLoaded = true;
            return connection;
        }

        /// SQLite's library that finds no room to be unpacked is never looked for again by this program.
        private void requireRoom() throws IOException {
            Path trial = Files.createTempFile(directory, "room", null);
            try {
                Files.write(trial, new byte[LIBRARY_BYTES]);
            } finally {
                Files.delete(trial);
            }
        }

        private Connection upgrade(Connection connection) throws SQLException {
            try {
                connection.setAutoCommit(false);
                Schema.upgrade(connection);
                connection.commit();
                connection.setAutoCommit(true);
                upgraded = true;
                return connection;
            } catch (SQLException failed) {
                connection.close();
                throw failed;
            }
        }

        private void prepare() throws SQLException {
            try {
                Files.createDirectories(directory);
                WriteFault.permit(directory, "rwx------");
                if (!isLoaded) requireRoom();
                // where its library is unpacked to: /tmp may forbid programs, and belongs to everybody
                if (System.getProperty("org.sqlite.tmpdir") == null)
                    System.setProperty("org.sqlite.tmpdir", directory.toString());
            } catch (IOException e) {
                throw new SQLException("cannot write to " + directory + " (" + WriteFault.reason(e) + ")", e);
            }
        }

        @Override
        public String name() {
            return directory.resolve(NAME).toString();
        }
    }

    final class ServerBooks implements Books {
        /// any number, the same for all Carrels: who makes the tables is alone
        private static final long LOCK = 0x6361_7272_656cL;

        private static final int PATIENCE_SECONDS = 5;
        private static final int ANSWER_SECONDS = 30;

        private final PGSimpleDataSource source = new PGSimpleDataSource();
        private volatile boolean upgraded;

        private ServerBooks(String url, String user, String password) {
            source.setUrl(url);
            if (!user.isEmpty()) source.setUser(user);
            if (!password.isEmpty()) source.setPassword(password);
            source.setConnectTimeout(PATIENCE_SECONDS);
            source.setLoginTimeout(PATIENCE_SECONDS);
            source.setSocketTimeout(ANSWER_SECONDS);
            source.setApplicationName("carrel");
            // This factory uses Java's default trust store, which the packaged runtime does not have.
            if (url.contains("DefaultJavaSSLFactory")) CaFile.useMachineByDefault();
        }

        @Override
        public Connection open() throws SQLException {
            Connection connection = source.getConnection();
            if (upgraded) return connection;
            try (Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                statement.execute("select pg_advisory_xact_lock(" + LOCK + ")");
                Schema.upgrade(connection);
                connection.commit();
                connection.setAutoCommit(true);
                upgraded = true;
                return connection;
            } catch (SQLException failed) {
                connection.close();
                throw failed;
            }
        }

        @Override
        public String name() {
            // one host may have several servers, by their ports
            return String.join(",", new LinkedHashSet<>(List.of(source.getServerNames()))) + "/"
                    + source.getDatabaseName();
        }
    }
}
