package io.foreshard.whatif.analyze;

import com.fasterxml.jackson.databind.ObjectWriter;
import io.foreshard.whatif.report.DraftFile;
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

/** The files with all results: one for each kind of row, in each format that was asked for. Rows go to drafts as they come. Not thread-safe. */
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

    private record OpenFile(Path path, DraftFile draft, Class<? extends Record> type, ObjectWriter rows, Writer out) {}

    private final List<OpenFile> files = new ArrayList<>();

    ResultFiles(Map<RowFormat, Path> folders) throws IOException {
        try {
            for (Map.Entry<RowFormat, Path> folder : folders.entrySet()) {
                create(folder.getKey(), folder.getValue());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void create(RowFormat format, Path folder) throws IOException {
        for (Class<? extends Record> type : NAMES.keySet()) {
            Path path = pathOf(folder, format, type);
            DraftFile draft = new DraftFile(path);
            // Unlike Files.newBufferedWriter, this does not fail on half a surrogate pair in an id.
            Writer out = new BufferedWriter(
                    new OutputStreamWriter(Files.newOutputStream(draft.path()), StandardCharsets.UTF_8));
            files.add(new OpenFile(path, draft, type, format.writer(type), out));
            out.write(format.header(type));
        }
    }

    static List<Path> in(Path folder, RowFormat format) {
        return NAMES.keySet().stream().map(type -> pathOf(folder, format, type)).toList();
    }

    private static Path pathOf(Path folder, RowFormat format, Class<? extends Record> type) {
        return folder.resolve(NAMES.get(type) + "." + format.extension());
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

    /** Replaces the files of the former run. All are written out first, so that a full disk leaves no mixture of two runs. */
    void commit() throws IOException {
        for (OpenFile file : files) {
            file.out().close();
        }
        for (OpenFile file : files) {
            file.draft().commit();
        }
    }

    @Override
    public void close() throws IOException {
        for (OpenFile file : files) {
            file.out().close();
            file.draft().close();
        }
    }
}
