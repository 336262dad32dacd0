/** Shows a section of the manual's page on parked work. The console has no other way to open the manual. */

import { createContext, type VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { ParkedRow } from '../../../base/views.ts';
import { linkToSection } from '../../../records/park-section.ts';
import type { Decided } from '../../../records/shown-status.ts';
import { visible } from '../format.ts';
import { useKept } from '../use-kept.ts';

/** The page's Markdown, which `build-web.ts` supplies. */
declare const PARKED_PAGE_TEXT: string;

export const ParkedPage = createContext('');

interface Props extends Pick<ParkedRow, 'parkReason' | 'parking'> {
  /** Identifies it among the views, which remember whether it is open. */
  readonly place: string;
  /** Whether the steps are shown at first. They always are if the console offers no redrive. */
  readonly startsOpen?: boolean;
}

/** The reason, with the first sentence of its section, and then the whole section. It renders only the Markdown that the page uses. */
export function ParkAdvice({ parkReason, parking, place, startsOpen = false }: Props): VNode {
  const [isOpen, setOpen] = useKept(`advice for ${place}`, startsOpen || parking?.redrive === 'never');
  const page = useContext(ParkedPage);
  if (parking === undefined) return <p class="park-advice">{NO_DEAD_LETTER}</p>;
  const { section } = parking;
  const text = PARKED_PAGE_TEXT.split(/^#{2,3} /m).find((each) => each.startsWith(`\`${section}\`\n`));
  // A reason from a newer release has no section.
  const blocks = text?.trim().split('\n\n').slice(1) ?? [];
  const [summary = ''] = blocks[0]?.split(/(?<=\.) /) ?? [];
  return (
    <div class="park-advice">
      <p>
        Parked as <code>{parkReason}</code>. {!isOpen && renderText(summary)}
      </p>
      {text !== undefined && (
        <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>
            How to resolve <code>{section}</code>
          </summary>
          {blocks.map(renderBlock)}
          <p class="muted">
            The example's event is <code>evt_2</code>. In the console, a flag of <code>dlq redrive</code> is a checkbox
            in its dialog. For this section's links, open <code>{linkToSection(section, page)}</code>.
          </p>
        </details>
      )}
    </div>
  );
}

const NO_DEAD_LETTER =
  'No dead letter was found, so there is nothing to redrive or discard. That is normal for a minute after a park or a redrive. If it lasts, have the provider resend the event, or see "Send a message again" in the manual.';

/** Who has parked or discarded it, and why. */
export function Decision({
  parking,
  decision = parking?.decision,
}: Pick<ParkedRow, 'parking'> & Decided): VNode | null {
  return decision === undefined ? null : (
    <p>
      <strong>{visible(decision)}</strong>
    </p>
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
