package com.example;

import com.google.protobuf.ByteString;
import java.io.*;
import java.sql.*;
import java.util.*;
import org.kingcobra.bft.*;

/** Notes and tags in H2. The commands are {@code note ID TEXT}, {@code tag ID TAG} and {@code find TAG}, which is a query too. */
public final class SqlNotes implements DatabaseStateMachine {
    private static final List<String> TABLES = List.of("notes", "tags");
    private final Connection db;
    private int version;

    public SqlNotes(Context context) throws SQLException {
        String url = "jdbc:h2:" + context.folder().resolve("notes") + ";DB_CLOSE_ON_EXIT=FALSE";
        db = new org.h2.Driver().connect(url, new Properties()); // DriverManager would not see --class-path
        update("CREATE TABLE notes(id VARCHAR PRIMARY KEY, text VARCHAR NOT NULL)");
        update("CREATE TABLE tags(id VARCHAR REFERENCES notes, tag VARCHAR(40), PRIMARY KEY (id, tag))");
    }

    /** A new instance gets this call before its restore, so each version's snapshot meets that version's schema. */
    @Override
    public void setVersion(int active) {
        try {
            if (version < 2 && active >= 2) {
                update("ALTER TABLE tags ALTER COLUMN tag SET DATA TYPE VARCHAR(200)");
            }
            version = active;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private PreparedStatement prepare(String sql, String... values) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setString(i + 1, values[i]);
        }
        return statement;
    }

    private void update(String sql, String... values) throws SQLException {
        try (PreparedStatement statement = prepare(sql, values)) {
            statement.executeUpdate();
        }
    }

    @Override
    public Reply apply(Ordered command) {
        String[] words = command.payload().toStringUtf8().split(" ", 3);
        boolean isWrite = words.length == 3 && words[0].matches("note|tag");
        if (!isWrite || command.payload().size() > 1_000) {
            return read(command.payload());
        }
        String sql = words[0].equals("note") ? "MERGE INTO notes VALUES (?, ?)" : "INSERT INTO tags VALUES (?, ?)";
        try {
            update(sql, words[1], words[2]);
            return Reply.DONE;
        } catch (SQLIntegrityConstraintViolationException | SQLDataException e) { // equal on all replicas
            return Reply.malformed("the note is unknown, or the tag is too long or not new");
        } catch (SQLException e) {
            throw new IllegalStateException(e); // the replica stops, and signs no answer
        }
    }

    @Override
    public Reply read(ByteString query) {
        String text = query.toStringUtf8();
        if (!text.startsWith("find ") || query.size() > 1_000) {
            return Reply.malformed("expected note ID TEXT, tag ID TAG or find TAG, in at most 1,000 bytes");
        }
        String sql = "SELECT text FROM tags JOIN notes USING (id) WHERE tag = ? ORDER BY id LIMIT 100";
        try (PreparedStatement statement = prepare(sql, text.substring(5));
                ResultSet rows = statement.executeQuery()) {
            StringJoiner found = new StringJoiner(", ");
            while (rows.next()) {
                found.add(rows.getString(1));
            }
            return Reply.done(found.toString());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The state is small, so all of it is part 0. The replica waits while it is written. */
    @Override
    public Snapshot snapshot() {
        return (part, stream) -> {
            var out = new DataOutputStream(stream);
            for (String table : TABLES) {
                try (PreparedStatement statement = prepare("SELECT * FROM " + table + " ORDER BY 1, 2");
                        ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        out.writeBoolean(true);
                        out.writeUTF(rows.getString(1));
                        out.writeUTF(rows.getString(2));
                    }
                    out.writeBoolean(false);
                }
            }
        };
    }

    @Override
    public void restore(int part, InputStream stream) throws IOException, SQLException {
        var in = new DataInputStream(stream);
        for (String table : TABLES) {
            while (in.readBoolean()) {
                update("INSERT INTO " + table + " VALUES (?, ?)", in.readUTF(), in.readUTF());
            }
        }
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }
}
