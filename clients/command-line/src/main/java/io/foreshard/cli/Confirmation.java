package io.foreshard.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;

/** Asks the operator before a step that cannot be undone. */
public final class Confirmation {

    private Confirmation() {}

    /** Returns whether the operator has typed this answer. An input that cannot be read counts as no. */
    public static boolean isGiven(PrintWriter err, String question, String answer) {
        err.print(question);
        err.flush();
        try {
            Charset terminal = Charset.forName(System.getProperty("stdin.encoding"));
            return answer.equals(new BufferedReader(new InputStreamReader(System.in, terminal)).readLine());
        } catch (IOException e) {
            return false;
        }
    }
}
