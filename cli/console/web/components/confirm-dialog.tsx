import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '../request.ts';

interface Props {
  /** The heading, and the label of the confirming button. */
  readonly title: string;
  readonly isDanger?: boolean;
  /** Performs the action. Returns what replaces the question, or `undefined` to close the dialog. */
  readonly onConfirm: (form: FormData) => Promise<VNode | undefined>;
  readonly onClose: () => void;
  /** The question and its fields. */
  readonly children: ComponentChildren;
}

/** A modal form that confirms an operator's action. It cannot be closed while the action runs. */
export function ConfirmDialog({ title, isDanger, onConfirm, onClose, children }: Props): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  const [{ result, error, isRunning = false }, setProgress] = useState<{
    result?: VNode;
    error?: string;
    isRunning?: boolean;
  }>({});

  useLayoutEffect(() => dialog.current?.showModal(), []);
  useLayoutEffect(() => {
    // The page behind the dialog has changed, so its question may be about other events.
    const closeOnBack = (): void => void (isRunning || dialog.current?.close());
    addEventListener('hashchange', closeOnBack);
    return () => removeEventListener('hashchange', closeOnBack);
  }, [isRunning]);
  useLayoutEffect(() => {
    if (result !== undefined || error !== undefined) close.current?.focus();
  }, [result, error]);

  async function confirm(event: Event & { readonly currentTarget: HTMLFormElement }): Promise<void> {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    setProgress({ isRunning: true });
    try {
      const shown = await onConfirm(form);
      if (shown === undefined) dialog.current?.close();
      else setProgress({ result: shown });
    } catch (failure) {
      setProgress({ error: messageOf(failure) });
    }
  }

  return (
    <dialog
      ref={dialog}
      aria-labelledby="dialog-title"
      onClose={onClose}
      onCancel={(event) => isRunning && event.preventDefault()}
    >
      <form class="column" onSubmit={confirm}>
        <h2 id="dialog-title">{title}</h2>
        {result ?? children}
        {isRunning && <progress aria-label="In progress" />}
        {error !== undefined && (
          <p class="notice bad" role="alert">
            {error}
          </p>
        )}
        <div class="row buttons">
          <button ref={close} type="button" disabled={isRunning} onClick={() => dialog.current?.close()}>
            {result === undefined ? 'Cancel' : 'Close'}
          </button>
          {result === undefined && (
            <button type="submit" class={isDanger === true ? 'danger' : 'primary'} disabled={isRunning}>
              {title}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}

/** The fields that record who took an action, and why. */
export const AuditFields = ({ operator }: { readonly operator: string }): VNode => (
  <>
    <label>
      Reason
      <input name="reason" required />
    </label>
    <label>
      Your name
      <input name="by" required defaultValue={operator} />
    </label>
  </>
);
