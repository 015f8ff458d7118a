/** The values that a form can overwrite, by their labels. */
export type Settings = Readonly<Record<string, string | undefined>>;

/** Throws an error that lists the settings that differ, if any do. */
export function requireUnchanged(seen: Settings, current: Settings): void {
  const changed = Object.keys({ ...seen, ...current })
    .filter((label) => seen[label] !== current[label])
    .map((label) => `${label} was ${seen[label] ?? 'not set'} and is now ${current[label] ?? 'not set'}.`);
  if (changed.length > 0) {
    throw new Error(
      `Not saved, because of a change after you opened this form. ${changed.join(' ')} Review the form, then save again.`,
    );
  }
}
