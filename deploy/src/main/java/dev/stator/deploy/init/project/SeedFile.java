package dev.stator.deploy.init.project;

import dev.stator.deploy.init.document.Node;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file of items whose table a definition names.
 *
 * @param stack the label of the stack in which to look for the table first
 * @param table the table's name before any renaming
 * @param format a format of {@code stator import}, or null for a NoSQL Workbench model
 * @param optional whether an unknown table gets a note instead of an error
 */
public record SeedFile(
    String stack, Node table, Path file, @Nullable String format, boolean optional) {}
