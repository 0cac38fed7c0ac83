package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** What the region's Redis does in one atomic step, for many keys together. */
enum RegionalScript {
    READ("read.lua"),
    FILL("entries.lua", "fill.lua"),
    INVALIDATE("entries.lua", "invalidate.lua"),
    STANDING("entries.lua", "standing.lua");

    private final String source;
    private final String digest;

    RegionalScript(String... files) {
        source = Arrays.stream(files).map(RegionalScript::read).collect(Collectors.joining());
        try {
            digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(source.getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }

    private static String read(String file) {
        try (InputStream script = RegionalScript.class.getResourceAsStream(file)) {
            if (script == null) {
                throw new IllegalStateException("the class path lacks the script " + file);
            }
            return new String(script.readAllBytes(), US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The command that runs it by its digest. Redis may not have the script: see {@link #withText}. */
    List<byte[]> command(List<byte[]> keys, List<byte[]> arguments) {
        List<byte[]> words =
                new ArrayList<>(PipelinedRedisConnection.words("EVALSHA", digest, Integer.toString(keys.size())));
        words.addAll(keys);
        words.addAll(arguments);
        return words;
    }

    /** The same command with the text of the script, which Redis then keeps until it restarts. */
    static List<byte[]> withText(List<byte[]> command) {
        List<byte[]> words = new ArrayList<>(command);
        words.set(0, "EVAL".getBytes(US_ASCII));
        String digest = new String(command.get(1), US_ASCII);
        for (RegionalScript script : values()) {
            if (script.digest.equals(digest)) {
                words.set(1, script.source.getBytes(US_ASCII));
            }
        }
        return words;
    }
}
