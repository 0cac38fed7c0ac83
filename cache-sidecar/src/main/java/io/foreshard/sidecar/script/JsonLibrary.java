package io.foreshard.sidecar.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.foreshard.core.types.Scores;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The library {@code cjson} of scripts, with the default settings of Lua CJSON. That passes the bytes of strings through whatever their encoding, so Jackson gets
 * each byte as one character. Stateless.
 */
final class JsonLibrary {

    private static final int MAX_DEPTH = 1_000;
    private static final int DIGITS = 14;

    /** An array with holes is refused if it is longer than this, and more than half of it is missing. */
    private static final int MAX_SPARSE_LENGTH = 10;

    /** A run of such escapes may spell one character in two halves. The other escapes are matched so that their backslashes are skipped. */
    private static final Pattern ESCAPES = Pattern.compile("((?:\\\\u(?!00[0-7])\\p{XDigit}{4})++)|\\\\.");

    private static final JsonFactory JSON = new JsonFactoryBuilder()
            .characterEscapes(new Escapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
            .enable(JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS, JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private JsonLibrary() {}

    static void call(String function, LibraryCall call) {
        if (call.arguments != 1) {
            throw new LibraryCall.Failure("bad argument #1 to '" + function + "' (expected 1 argument)");
        }
        try {
            if (function.equals("encode")) {
                encode(call);
            } else {
                decode(call);
            }
        } catch (IOException e) {
            throw new LibraryCall.Failure(
                    e instanceof JacksonException json ? json.getOriginalMessage() : e.toString());
        }
    }

    private static void encode(LibraryCall call) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(new OutputStreamWriter(call.charging(text), ISO_8859_1))) {
            call.lua.pushValue(LibraryCall.FIRST_ARGUMENT);
            write(call, out);
        }
        call.push(text.toByteArray());
    }

    /** Takes the value from the top of the stack. */
    private static void write(LibraryCall call, JsonGenerator out) throws IOException {
        switch (call.typeOnTop()) {
            case STRING -> out.writeString(text(call));
            case NUMBER -> out.writeNumber(number(call));
            case BOOLEAN -> out.writeBoolean(call.lua.toBoolean(-1));
            case TABLE -> writeTable(call, out);
            case NIL, USERDATA -> out.writeNull();
            default -> throw new LibraryCall.Failure("Cannot serialise function: type not supported");
        }
        call.lua.pop(1);
    }

    private static String text(LibraryCall call) {
        return new String(LuaValues.bytes(call.lua, -1), ISO_8859_1);
    }

    private static String number(LibraryCall call) {
        double number = call.lua.toNumber(-1);
        if (!Double.isFinite(number)) {
            throw new LibraryCall.Failure("Cannot serialise number: must not be NaN or Inf");
        }
        return Scores.format(number, DIGITS);
    }

    private static void writeTable(LibraryCall call, JsonGenerator out) throws IOException {
        LibraryCall.Shape shape = call.shape();
        long length = shape.maxIndex().orElse(0);
        if (length > MAX_SPARSE_LENGTH && length > 2L * shape.count()) {
            throw new LibraryCall.Failure("Cannot serialise table: excessively sparse array");
        } else if (length == 0) {
            writeObject(call, out);
            return;
        }
        out.writeStartArray();
        for (int i = 1; i <= length; i++) {
            call.lua.rawGetI(-1, i);
            write(call, out);
        }
        out.writeEndArray();
    }

    private static void writeObject(LibraryCall call, JsonGenerator out) throws IOException {
        out.writeStartObject();
        call.lua.pushNil();
        while (call.lua.next(-2) != 0) {
            call.lua.pushValue(-2);
            out.writeFieldName(
                    switch (call.typeOnTop()) {
                        case STRING -> text(call);
                        case NUMBER -> number(call);
                        default ->
                            throw new LibraryCall.Failure(
                                    "Cannot serialise table: table key must be a number or string");
                    });
            call.lua.pop(1);
            write(call, out);
        }
        out.writeEndObject();
    }

    private static void decode(LibraryCall call) throws IOException {
        byte[] bytes = call.string(0);
        call.charge(3L * bytes.length);
        String text = ESCAPES.matcher(new String(bytes, ISO_8859_1))
                .replaceAll(escape ->
                        Matcher.quoteReplacement(escape.group(1) == null ? escape.group() : asBytes(escape.group(1))));
        try (JsonParser in = JSON.createParser(text)) {
            if (in.nextToken() == null) {
                throw new LibraryCall.Failure("Expected value but found T_END at character 1");
            }
            read(call, in);
            if (in.nextToken() != null) {
                throw new LibraryCall.Failure("Expected the end but found another value");
            }
        }
    }

    /** An escaped character stands for its bytes in UTF-8. */
    private static String asBytes(String escapes) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < escapes.length(); at += 6) {
            text.append((char) HexFormat.fromHexDigits(escapes, at + 2, at + 6));
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new LibraryCall.Failure("Expected value but found invalid unicode escape code");
        }
        return new String(text.toString().getBytes(UTF_8), ISO_8859_1);
    }

    /** Pushes the value that begins with the present token. */
    private static void read(LibraryCall call, JsonParser in) throws IOException {
        call.charge(LibraryCall.ENTRY_BYTES);
        switch (in.currentToken()) {
            case START_ARRAY, START_OBJECT -> readTable(call, in);
            case VALUE_STRING, FIELD_NAME -> call.push(in.getText().getBytes(ISO_8859_1));
            case VALUE_TRUE, VALUE_FALSE -> call.lua.push(in.getBooleanValue());
            case VALUE_NULL -> call.lua.pushValue(LibraryCall.NULL);
            default -> call.lua.push((Number) in.getDoubleValue());
        }
    }

    private static void readTable(LibraryCall call, JsonParser in) throws IOException {
        call.growStack();
        call.lua.newTable();
        for (long index = 1; !in.nextToken().isStructEnd(); index++) {
            if (in.currentToken() == JsonToken.FIELD_NAME) {
                read(call, in);
                in.nextToken();
            } else {
                call.lua.push(index);
            }
            read(call, in);
            call.lua.rawSet(-3);
        }
    }

    /** Lua CJSON escapes two characters more than JSON demands. */
    private static final class Escapes extends CharacterEscapes {

        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        Escapes() {
            codes['/'] = '/';
            codes[0x7f] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }
}
