import { type Admission, OperatorRight } from "@vivim/client/protos/admissions_pb.js";
import { type ReactNode, useEffect } from "react";
import { Link, Redirect, useLocation } from "wouter";
import { device } from "../device/device.ts";
import { Badge } from "../ui/badge.tsx";
import { cn } from "../ui/cn.ts";
import { Logo } from "../ui/logo.tsx";
import { watchEvents } from "./event-stream.ts";
import { formatTime } from "./format.ts";
import { listSections, type Section } from "./sections.ts";

/** The navigation, and the panels of the section that the address names. */
export function Dashboard({ admission }: { admission: Admission }): ReactNode {
  const [path] = useLocation();
  const sections = listSections(admission.rights);
  const section = sections.find((one) => one.path === path);

  const canView = admission.rights.includes(OperatorRight.VIEW);
  useEffect(() => (canView ? watchEvents() : undefined), [canView]);

  if (!section) return <Redirect to={sections[0]?.path ?? "/"} replace />;
  return (
    <div className="flex min-h-dvh flex-col bg-muted/50 md:flex-row dark:bg-background">
      <title>{`${section.title} · VIVIM`}</title>
      <Sidebar sections={sections} currentPath={path} />
      <main className="mx-auto w-full max-w-7xl min-w-0 space-y-4 p-4 md:p-6">
        <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
          <h1 className="me-auto text-2xl font-extrabold tracking-tight">{section.title}</h1>
          {admission.rights.every((right) => right === OperatorRight.VIEW) && (
            <Badge variant="secondary">Read-only</Badge>
          )}
          <p className="text-sm text-muted-foreground">Admitted until {formatTime(admission.expiresAtMs)}</p>
        </div>
        <div className="grid grid-cols-1 gap-4 xl:grid-cols-2">
          {section.panels.map((Component, index) => (
            <Component key={index} />
          ))}
        </div>
        <footer className="flex flex-wrap gap-x-4 gap-y-1 text-xs text-muted-foreground">
          <p className="me-auto">
            This browser’s code is <code className="whitespace-nowrap select-all">{admission.code}</code>
          </p>
          <a href="/status" className="link">
            Public status page
          </a>
        </footer>
      </main>
    </div>
  );
}

function Sidebar({ sections, currentPath }: { sections: Section[]; currentPath: string }): ReactNode {
  return (
    <header className="shrink-0 border-b bg-card p-3 md:w-56 md:border-e md:border-b-0">
      <div className="sticky top-3 space-y-3">
        <div className="flex flex-wrap items-center justify-between gap-2 p-1 md:p-3">
          <Link href="/" className="flex">
            <Logo />
          </Link>
          <p className="min-w-0 text-sm text-muted-foreground md:w-full">{device.genesis.chainId}</p>
        </div>
        <nav aria-label="Dashboard" className="flex overflow-x-auto md:flex-col md:gap-1">
          {sections.map(({ path, title, icon: Icon }) => (
            <Link
              key={path}
              href={path}
              aria-current={path === currentPath ? "page" : undefined}
              className={cn(
                "flex grow flex-col items-center gap-1 rounded-xl p-2 text-xs font-semibold whitespace-nowrap",
                "-outline-offset-2 md:flex-row md:gap-3 md:px-3 md:py-2.5 md:text-body",
                path === currentPath ? "bg-accent text-primary" : "text-muted-foreground hover:bg-muted",
              )}
            >
              <Icon className="size-5" />
              {title}
            </Link>
          ))}
        </nav>
      </div>
    </header>
  );
}
