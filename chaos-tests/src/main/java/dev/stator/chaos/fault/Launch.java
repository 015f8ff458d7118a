package dev.stator.chaos.fault;

import java.nio.file.Path;

/**
 * One start of a member that differs from its usual set-up.
 *
 * @param member its arguments, and an address that the machine gets in addition to its usual one
 * @param disk the directory that the process sees in place of the member's disk
 */
public record Launch(MemberSpec member, Program program, Path disk, boolean readOnly) {
  public Launch withMember(MemberSpec other) {
    return new Launch(other, program, disk, readOnly);
  }

  public Launch withProgram(Program other) {
    return new Launch(member, other, disk, readOnly);
  }

  public Launch withDisk(Path other) {
    return new Launch(member, program, other, readOnly);
  }

  public Launch withReadOnlyDisk() {
    return new Launch(member, program, disk, /* readOnly= */ true);
  }
}
