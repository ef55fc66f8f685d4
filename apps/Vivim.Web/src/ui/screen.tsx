import { LoaderCircle } from "lucide-react";
import { type ReactNode, useEffect, useRef } from "react";
import { Link } from "wouter";
import { Logo } from "./logo.tsx";

type Props = { title: string; step?: string; description: ReactNode; children?: ReactNode };

/** A full-screen step of a flow, such as joining. */
export function Screen({ title, step, description, children }: Props): ReactNode {
  const heading = useRef<HTMLHeadingElement>(null);

  useEffect(() => {
    // The control that led here is gone, so the keyboard continues from the heading.
    if (document.activeElement === document.body) heading.current?.focus();
  }, [title]);

  return (
    <main className="grid min-h-dvh grid-cols-1 content-start md:grid-cols-[2fr_3fr] md:content-stretch">
      <title>{`${title} · VIVIM`}</title>
      <header className="flex flex-col items-start gap-2 px-6 pt-8 md:items-end md:justify-center md:border-e md:bg-accent md:p-12 md:text-end">
        <Link href="/" className="mb-5 flex">
          <Logo />
        </Link>
        {step && <p className="text-sm font-semibold text-muted-foreground">{step}</p>}
        <h1
          ref={heading}
          tabIndex={-1}
          className="text-3xl font-extrabold tracking-tight text-balance text-primary outline-none lg:text-4xl"
        >
          {title}
        </h1>
        <p className="max-w-sm text-base text-pretty text-muted-foreground">{description}</p>
      </header>
      <div className="flex max-w-xl min-w-0 flex-col justify-center gap-5 p-6 md:p-12">{children}</div>
    </main>
  );
}

/** Says what a screen is waiting for. */
export function Waiting({ children }: { children: ReactNode }): ReactNode {
  return (
    <p role="status" className="flex items-center gap-2.5 font-medium">
      <LoaderCircle className="size-5 shrink-0 text-primary motion-safe:animate-spin" />
      {children}
    </p>
  );
}
