package io.foreshard.whatif.analyze;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The formats in which rows of results are written, each row on a line. */
enum RowFormat {
    JSON_LINES("JSON lines", "jsonl") {
        @Override
        String header(Class<? extends Record> type) {
            return "";
        }

        @Override
        ObjectWriter writer(Class<? extends Record> type) {
            return new ObjectMapper().writerFor(type);
        }
    },
    CSV("CSV", "csv") {
        @Override
        String header(Class<? extends Record> type) {
            return Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .collect(Collectors.joining(",", "", "\n"));
        }

        @Override
        ObjectWriter writer(Class<? extends Record> type) {
            CsvMapper mapper = CsvMapper.builder()
                    .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                    .addModule(new SimpleModule().addSerializer(String.class, new SpreadsheetText()))
                    .build();
            return mapper.writer(
                    mapper.schemaFor(type).withArrayElementSeparator(" ").withLineSeparator(""));
        }
    };

    private final String title;
    private final String extension;

    RowFormat(String title, String extension) {
        this.title = title;
        this.extension = extension;
    }

    String title() {
        return title;
    }

    String extension() {
        return extension;
    }

    /** Returns what a file of such rows begins with. */
    abstract String header(Class<? extends Record> type);

    /** Returns what writes one row, without the end of its line. */
    abstract ObjectWriter writer(Class<? extends Record> type);

    /** Puts an apostrophe before text that a spreadsheet would run as a formula. Text that begins with an apostrophe gets one too, so that no two ids become equal. */
    private static final class SpreadsheetText extends JsonSerializer<String> {

        private static final Pattern FORMULA = Pattern.compile("['\\t\\r\\n]|\\s*[=+@-]");

        @Override
        public void serialize(String text, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(FORMULA.matcher(text).lookingAt() ? "'" + text : text);
        }
    }
}
