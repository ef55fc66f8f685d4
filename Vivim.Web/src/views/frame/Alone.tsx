import type { ReactNode } from "react";
import { Heading } from "./Heading.tsx";

/** The frame of a view without navigation. */
export const Alone = ({ title, children }: { title: string; children: ReactNode }) => (
  <main className="mx-auto flex max-w-lg flex-col gap-5 p-6 sm:pt-[10dvh]">
    <img src="/icon.svg" alt="" className="size-12" />
    <Heading title={title} />
    {children}
  </main>
);
