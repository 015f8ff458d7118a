/**
 * The members' disks and their faults: power cuts, torn writes, damaged files and I/O errors. Start
 * at {@link dev.stator.chaos.fault.disk.Ext4Disk}. Disks must be mounted in a private mount
 * namespace.
 */
@NullMarked
package dev.stator.chaos.fault.disk;

import org.jspecify.annotations.NullMarked;
