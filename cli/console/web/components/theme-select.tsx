import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

export function ThemeSelect(): VNode {
  const [theme, setTheme] = useState(() => localStorage.getItem('theme') ?? 'system');
  useLayoutEffect(() => {
    localStorage.setItem('theme', theme);
    document.documentElement.dataset['theme'] = theme;
    // Charts paint on a canvas, which CSS does not restyle.
    const repaint = (): boolean => dispatchEvent(new Event('themechange'));
    const system = matchMedia('(prefers-color-scheme: dark)');
    repaint();
    system.addEventListener('change', repaint);
    return () => system.removeEventListener('change', repaint);
  }, [theme]);

  return (
    <select aria-label="Theme" value={theme} onChange={(event) => setTheme(event.currentTarget.value)}>
      <option value="system">System</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  );
}
