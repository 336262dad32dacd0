/** Shows a section of the manual's page on parked work. The console has no other way to open the manual. */
import { createContext, type VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { EventRow } from '../../../base/views.ts';
import { linkToSection, parkSection } from '../../../records/park-section.ts';
import { useKept } from '../use-kept.ts';

/** The page's Markdown, which `build-web.ts` supplies. */
declare const PARKED_PAGE_TEXT: string;

export const ParkedPage = createContext('');

type Props = Pick<EventRow, 'parkReason' | 'lastError' | 'eventId'> & { readonly place?: string };

/** It renders only the Markdown that this page uses. */
export function ParkAdvice({ parkReason, lastError, eventId, place = eventId }: Props): VNode | null {
  const [isOpen, setOpen] = useKept(`advice for ${place}`);
  const page = useContext(ParkedPage);
  const section = parkSection(parkReason ?? '', lastError, eventId);
  const text = PARKED_PAGE_TEXT.split(/^#{2,3} /m).find((each) => each.startsWith(`\`${section}\`\n`));
  if (text === undefined) return null;
  return (
    <details class="park-advice" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        How to resolve <code>{section}</code>
      </summary>
      {text.trim().split('\n\n').slice(1).map(renderBlock)}
      <p class="muted">
        The example's event is <code>evt_2</code>. For this section's links, open{' '}
        <code>{linkToSection(section, page)}</code>.
      </p>
    </details>
  );
}

function renderBlock(block: string): VNode {
  if (block.startsWith('```')) return <pre>{block.split('\n').slice(1, -1).join('\n')}</pre>;
  if (block.startsWith('#')) return <h3>{block.replace(/^#+ /, '')}</h3>;
  if (!/^(-|1\.) /.test(block)) return <p>{renderText(block)}</p>;
  const items = block.split('\n').map((item) => <li key={item}>{renderText(item.replace(/^\S+ /, ''))}</li>);
  return block.startsWith('-') ? <ul>{items}</ul> : <ol>{items}</ol>;
}

const renderText = (text: string): readonly (VNode | string)[] =>
  text
    .replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .split(/(``.+?``|`.+?`|\*\*.+?\*\*|\*\w+\*)/)
    .map((part) => {
      if (part.startsWith('`')) return <code key={part}>{part.replaceAll(/^``? ?| ?``?$/g, '')}</code>;
      return part.startsWith('*') ? <strong key={part}>{renderText(part.replaceAll('*', ''))}</strong> : part;
    });
