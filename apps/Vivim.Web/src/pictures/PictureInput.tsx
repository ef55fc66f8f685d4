import { type ChangeEvent, type ComponentProps, type ReactNode, useRef } from "react";
import { Button } from "../ui/button.tsx";

type Props = ComponentProps<typeof Button> & { accept?: string; multiple?: boolean; onPick: (files: File[]) => void };

/** A button that opens the system's picker, by default for pictures. */
export function PictureInput({ accept = "image/*", multiple, onPick, ...props }: Props): ReactNode {
  const input = useRef<HTMLInputElement>(null);

  function handleChange({ target }: ChangeEvent<HTMLInputElement>): void {
    onPick([...(target.files ?? [])]);
    // Otherwise picking the same file again would fire no event.
    target.value = "";
  }

  return (
    <>
      <input ref={input} type="file" accept={accept} multiple={multiple} hidden onChange={handleChange} />
      <Button onClick={() => input.current?.click()} {...props} />
    </>
  );
}
