import { X } from "lucide-react";
import { type ReactNode, useId, useLayoutEffect, useRef } from "react";
import { createPortal } from "react-dom";
import { t } from "../strings.ts";
import { Button } from "./button.tsx";

type Props = { title: string; isOpen: boolean; onClose: () => void; children: ReactNode };

/** The browser's own modal dialog. Radix's would inject a style element, which the page's policy forbids. */
export const Dialog = (props: Props) => props.isOpen && createPortal(<Open {...props} />, document.body);

function Open({ title, onClose, children }: Props) {
  const [dialog, heading] = [useRef<HTMLDialogElement>(null), useId()];
  // To close it, and not just remove it, returns the focus to where it was.
  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    return () => element.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      aria-labelledby={heading}
      onClose={onClose}
      className={"mx-auto max-h-dvh w-full max-w-xl flex-col gap-4 border bg-background p-4 text-foreground backdrop:bg-black/60 open:flex "
        + "sm:top-[8dvh] sm:max-h-[84dvh] sm:rounded-2xl sm:p-6"}
    >
      <h2 id={heading} className="pe-12">{title}</h2>
      {children}
      <Button variant="ghost" aria-label={t.close} onClick={onClose} className="absolute end-2 top-2 sm:end-4 sm:top-4"><X /></Button>
    </dialog>
  );
}
