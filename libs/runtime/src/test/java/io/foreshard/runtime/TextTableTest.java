package io.foreshard.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {

    @Test
    void aLongCellIsShownWholeAndWidensNoOtherLine() {
        String longKey = "bob:" + "x".repeat(400);
        TextTable table = new TextTable("ITEM", "TO");
        table.add("alice:cart", "eu-1");
        table.add(longKey, "us-1");
        StringWriter text = new StringWriter();

        table.print(new PrintWriter(text));

        assertEquals(
                List.of("ITEM        TO", "alice:cart  eu-1", longKey + "  us-1"),
                text.toString().lines().toList());
    }
}
