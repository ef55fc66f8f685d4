import { useState } from "react";
import { eraseDevice } from "../../device/device.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useAction } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";

export function Erase() {
  const [isAsking, setAsking] = useState(false);
  const { error, handle } = useAction();
  return (
    <>
      <Button variant="destructive" onClick={() => setAsking(true)}>{t.erase.title}</Button>
      <Dialog title={t.erase.title} isOpen={isAsking} onClose={() => setAsking(false)}>
        <p>{t.erase.warning}</p>
        <Button variant="outline" onClick={() => setAsking(false)}>{t.erase.keep}</Button>
        <Button variant="destructive" onClick={handle(eraseDevice)}>{t.erase.confirm}</Button>
        <Problem error={error} />
      </Dialog>
    </>
  );
}
