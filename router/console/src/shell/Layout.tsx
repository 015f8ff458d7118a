import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { href, useLocation } from '../app/router';
import { useSession } from '../app/session';
import { IconButton } from '../ui';
import { ConfirmHost } from '../ui/confirm';
import { ToastHost } from '../ui/toast';
import { Brand } from './Brand';
import { ConnectionBanner } from './ConnectionBanner';
import { CurrentPage } from './CurrentPage';
import { RegionSelect, ThemeSelect, UserMenu } from './headerControls';
import { Navigation } from './Navigation';
import { Shortcuts } from './Shortcuts';
import './shell.css';

/** The header, the navigation and the current page. */
export function Layout(props: { defaultRegion: string; signOut: () => Promise<void> }): JSX.Element {
  const { region, secure } = useSession();
  const { path } = useLocation();
  const [menuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);

  const shownPath = useRef(path);
  useLayoutEffect(() => {
    if (shownPath.current === path) return;
    shownPath.current = path;
    setMenuOpen(false);
    // The focus stays on a control that the new page still has, such as a tab.
    if (main.current?.contains(document.activeElement) && document.activeElement !== main.current) return;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [path]);

  return (
    <div class="shell">
      <header class="shell-header">
        <a
          class="skip-link"
          href="#main"
          onClick={(event) => {
            event.preventDefault();
            main.current?.focus();
          }}
        >
          Skip to content
        </a>
        <span class="shell-menu-button">
          <IconButton
            icon="menu"
            label="Menu"
            aria-expanded={menuOpen}
            aria-controls="navigation"
            onClick={() => setMenuOpen(!menuOpen)}
          />
        </span>
        <a class="shell-home" href={href('/')}>
          <Brand />
        </a>
        <span class="spacer" />
        <RegionSelect defaultRegion={props.defaultRegion} />
        <ThemeSelect />
        <Shortcuts />
        {secure && <UserMenu signOut={props.signOut} />}
      </header>
      <Navigation open={menuOpen} onNavigate={() => setMenuOpen(false)} />
      <main id="main" ref={main} class="shell-main" tabIndex={-1}>
        <ConnectionBanner />
        <CurrentPage key={region} />
      </main>
      <ConfirmHost pageKey={`${region} ${path}`} />
      <ToastHost />
    </div>
  );
}
