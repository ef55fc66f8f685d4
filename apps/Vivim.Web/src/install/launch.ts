// Where the installed app begins. Its manifest starts it at /?launch.
import { getViewer } from "../device/device.ts";

const CHAT_ITEM = "launch/chat";
const RESUME_ITEM = "launch/resumes";

/** Opens the last chat if the user has left the app there, or is offline, where the feeds have nothing to show. */
export function resumeLastChat(): void {
  if (location.search === "?launch") {
    const resumes = getViewer() && (localStorage.getItem(RESUME_ITEM) !== null || !navigator.onLine);
    const chat = localStorage.getItem(CHAT_ITEM);
    // With the list below it, Back does not end the app.
    history.replaceState(null, "", resumes ? "/chat" : "/");
    if (resumes && chat) history.pushState(null, "", chat);
  }
  if (!getViewer()) return;
  // wouter dispatches the first two.
  for (const type of ["pushState", "replaceState", "popstate"]) addEventListener(type, rememberView);
  rememberView();
}

function rememberView(): void {
  try {
    if (!location.pathname.startsWith("/chat/")) return localStorage.removeItem(RESUME_ITEM);
    localStorage.setItem(CHAT_ITEM, location.pathname);
    localStorage.setItem(RESUME_ITEM, "");
  } catch {
    // The storage is full. The app then begins at its first page.
  }
}
