// The chat's code, which loads apart from the feed.
import { throwLoadError } from "@vivim/client/internal/node/errors.ts";
import { lazy } from "react";

type ChatModule = typeof import("../chat/ChatPage.tsx");

let loaded: ChatModule | undefined;

/** Fetches the chat's code. */
export async function loadChat(): Promise<ChatModule> {
  loaded ??= await import("../chat/ChatPage.tsx").catch(throwLoadError);
  return loaded;
}

/** The chat. A promise would suspend even once its code is loaded, and React keeps a fallback for 300 ms. */
export const ChatView = lazy(() => {
  const module = loaded;
  if (!module) return loadChat();
  return { then: (resolve: (module: ChatModule) => void) => resolve(module) } as Promise<ChatModule>;
});
