/**
 * The files of the archive: rows, changes and manifests, with their checksums and encryption.
 * docs/reference/stored-files.md specifies them. Start at {@link
 * dev.stator.archive.file.RowFileWriter}.
 */
@NullMarked
package dev.stator.archive.file;

import org.jspecify.annotations.NullMarked;
