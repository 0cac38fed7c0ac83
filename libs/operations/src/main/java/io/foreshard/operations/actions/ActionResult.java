package io.foreshard.operations.actions;

/**
 * What an operator's action has done. Immutable.
 *
 * @param text in words
 */
public record ActionResult(String text) {}
