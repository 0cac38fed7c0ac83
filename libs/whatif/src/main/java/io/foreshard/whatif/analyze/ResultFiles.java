package io.foreshard.whatif.analyze;

import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The files with all results: one for each kind of row, in each format that was asked for. Rows are written as they come. Not thread-safe. */
final class ResultFiles implements Closeable {

    private static final Map<Class<? extends Record>, String> NAMES = Map.of(
            ScoreRow.class,
            "scores",
            ForecastRow.class,
            "forecasts",
            AnomalyRow.class,
            "anomalies",
            AlarmRow.class,
            "region-alarms");

    private record OpenFile(Path path, Class<? extends Record> type, ObjectWriter rows, Writer out) {}

    private final List<OpenFile> files = new ArrayList<>();

    /** Creates the files immediately, so that a folder without permission fails before the long work. */
    ResultFiles(Map<RowFormat, Path> folders) throws IOException {
        try {
            for (Map.Entry<RowFormat, Path> folder : folders.entrySet()) {
                create(folder.getKey(), Files.createDirectories(folder.getValue()));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void create(RowFormat format, Path folder) throws IOException {
        for (Class<? extends Record> type : NAMES.keySet()) {
            Path path = folder.resolve(NAMES.get(type) + "." + format.extension());
            // Unlike Files.newBufferedWriter, this does not fail on half a surrogate pair in an id.
            Writer out =
                    new BufferedWriter(new OutputStreamWriter(Files.newOutputStream(path), StandardCharsets.UTF_8));
            files.add(new OpenFile(path, type, format.writer(type), out));
            out.write(format.header(type));
        }
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    void write(Record row) {
        for (OpenFile file : files) {
            if (file.type().isInstance(row)) {
                try {
                    file.out().append(file.rows().writeValueAsString(row)).append('\n');
                } catch (IOException e) {
                    throw new UncheckedIOException(file.path() + " cannot be written: " + e.getMessage(), e);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (OpenFile file : files) {
            file.out().close();
        }
    }
}
