import type { JSX } from 'preact';
import { errorMessage } from '../api/client';
import { href, useLocation } from '../app/router';
import { useSession } from '../app/session';
import { useStore } from '../app/store';
import { chooseTheme, themeChoice } from '../app/theme';
import { Button, Select, toast } from '../ui';
import { isInSection, sectionsOf } from './sections';

const THEMES = [
  { value: 'system', label: 'System theme' },
  { value: 'light', label: 'Light theme' },
  { value: 'dark', label: 'Dark theme' },
] as const;

/** Shows the region, or selects one of several. A change opens the first page of the current section. */
export function RegionSelect({ defaultRegion }: { defaultRegion: string }): JSX.Element {
  const session = useSession();
  const { path } = useLocation();
  const select = (region: string) => {
    const section = sectionsOf(session).find((candidate) => isInSection(candidate, path));
    location.hash = href(section?.path ?? '/', { region: region === defaultRegion ? undefined : region });
  };
  const regions = [...new Set([...session.regions, defaultRegion, session.region])];
  if (regions.length === 1) {
    return (
      <span class="shell-region muted small nowrap">
        <span class="visually-hidden">Region </span>
        {session.region}
      </span>
    );
  }
  return <Select label="Region" hideLabel value={session.region} options={regions} onChange={select} />;
}

/** Selects the theme. */
export function ThemeSelect(): JSX.Element {
  return (
    <Select label="Theme" hideLabel value={useStore(themeChoice)} options={THEMES} onChange={chooseTheme} />
  );
}

/** The user's name and the button that signs out. */
export function UserMenu(props: { signOut: () => Promise<void> }): JSX.Element {
  const user = useSession().user ?? '';
  const signOut = () => {
    props
      .signOut()
      .catch((error: unknown) => toast(`You are still signed in. ${errorMessage(error)}`, 'danger'));
  };
  return (
    <>
      <span class="shell-user truncate" title={user}>
        {user.split(':').at(-1)}
      </span>
      <Button variant="ghost" small icon="sign-out" onClick={signOut}>
        Sign out
      </Button>
    </>
  );
}
