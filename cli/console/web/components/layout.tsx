import type { ComponentChildren, VNode } from 'preact';
import { visible } from '../format.ts';

export interface Titled {
  readonly title: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export const PageHeading = ({ title, actions, children }: Titled): VNode => (
  <div class="spread">
    <div>
      <h1>{title}</h1>
      <p class="muted">{children}</p>
    </div>
    <div class="row">{actions}</div>
  </div>
);

export const Card = ({ title, actions, children }: Titled): VNode => (
  <section class="card">
    <div class="card-head spread">
      <h2>{title}</h2>
      <div class="row">{actions}</div>
    </div>
    {children}
  </section>
);

export const Scrollable = ({ label, children }: Pick<TableProps, 'label' | 'children'>): VNode => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users can only scroll what they can focus
  <section class="scroll" aria-label={label} tabIndex={0}>
    {children}
  </section>
);

interface TableProps {
  readonly label: string;
  readonly columns: readonly string[];
  /** Shows each row as a block on narrow screens, instead of scrolling sideways. */
  readonly stacks?: boolean;
  readonly children: ComponentChildren;
}

export const Table = ({ label, columns, stacks = false, children }: TableProps): VNode => (
  <Scrollable label={label}>
    <table class={stacks ? 'stacks' : 'grid'}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {visible(column)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  </Scrollable>
);
