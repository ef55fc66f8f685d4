import { Download } from "lucide-react";
import { type ReactNode, useState } from "react";
import { publish } from "../../device/tabs.ts";
import { draftIdentity, joinAsDevice, recover } from "../../outbox/identity.ts";
import { t } from "../../strings.ts";
import { Button } from "../../ui/button.tsx";
import { Input } from "../../ui/field.tsx";
import { Alone } from "../frame/Alone.tsx";
import { Copyable } from "../frame/Copyable.tsx";
import { useAction, useLoaded } from "../frame/hooks.ts";
import { Problem } from "../frame/Problem.tsx";
import { linkTo } from "../frame/routes.ts";
import { saveFile } from "../frame/saveFile.ts";
import { PinnedChain } from "./PinnedChain.tsx";

export default function Welcome() {
  const [way, setWay] = useState<"create" | "recover" | "join">();
  const back = () => setWay(undefined);
  if (way === "create") return <Create back={back} />;
  if (way === "recover") return <Step words={t.welcome.recover} begin={recover} back={back} />;
  if (way === "join") return <Step words={t.welcome.join} begin={joinAsDevice} back={back} />;
  return (
    <Alone title={t.welcome.title}>
      <p>{t.welcome.introduction}</p>
      <Button onClick={() => setWay("create")}>{t.welcome.create.choice}</Button>
      <Button variant="outline" onClick={() => setWay("join")}>{t.welcome.join.choice}</Button>
      <Button variant="outline" onClick={() => setWay("recover")}>{t.welcome.recover.choice}</Button>
      <p className="text-sm">{t.welcome.lost}</p>
      <p className="text-sm"><a href={linkTo("network")}>{t.welcome.look}</a></p>
      <details className="text-sm">
        <summary className="cursor-pointer py-2">{t.settings.chain}</summary>
        <PinnedChain />
      </details>
    </Alone>
  );
}

/** The person shows that the code has been seen by typing its end. */
function Create({ back }: { back: () => void }) {
  const { value: draft, error } = useLoaded(draftIdentity, []);
  if (!draft) return <Problem error={error} />;

  async function begin(typed: string): Promise<void> {
    if (typed.toUpperCase() !== draft!.code.slice(-4)) throw new Error(t.welcome.otherEnd);
    await draft!.register();
  }

  return (
    <Step words={t.welcome.create} begin={begin} back={back}>
      <Copyable name={t.welcome.code} value={draft.code} />
      <Button variant="outline" onClick={() => saveFile(`${draft.code}\n`, "vivim.recovery")}><Download />{t.welcome.saveCode}</Button>
    </Step>
  );
}

type StepProps = { words: typeof t.welcome.create; begin: (typed: string) => Promise<void>; back: () => void; children?: ReactNode };

/** Each way to an identity asks one question. */
function Step({ words, begin, back, children }: StepProps) {
  const [typed, setTyped] = useState("");
  const { isBusy, error, handle } = useAction();

  async function submit(): Promise<void> {
    await begin(typed.trim());
    publish("device", null);
  }

  return (
    <Alone title={words.title}>
      <p>{words.advice}</p>
      {children}
      <form onSubmit={handle(submit)} className="grid gap-3">
        <Input label={words.question} required spellCheck={false} value={typed} onChange={({ target }) => setTyped(target.value)} />
        <Problem error={error} />
        <Button type="submit">{isBusy ? t.welcome.working : words.submit}</Button>
        {!isBusy && <Button variant="ghost" onClick={back}>{t.welcome.back}</Button>}
      </form>
    </Alone>
  );
}
