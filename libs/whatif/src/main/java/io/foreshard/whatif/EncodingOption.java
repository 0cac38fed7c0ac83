package io.foreshard.whatif;

import java.nio.charset.Charset;
import picocli.CommandLine.Option;

/** The flag of every command that reads a log from a file. */
public final class EncodingOption {

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "The encoding of logs that have no byte-order mark, such as windows-1252 or UTF-16LE (default: UTF-8)")
    private String name = "UTF-8";

    /** @throws IllegalArgumentException if Java knows no such encoding */
    public Charset charset() {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--encoding " + name + ": expected an encoding such as windows-1252 or UTF-16LE", e);
        }
    }
}
