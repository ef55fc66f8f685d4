// What a user does in a call, and what their browser then plays.
import { type BrowserContextOptions, expect, type Locator, type Page } from "@playwright/test";
import { createAccount, readDid } from "../fixtures.ts";
import { findMessage, openChat, say } from "./chat.ts";
import { type Home, type Internet, TONES } from "./internet.ts";
import { findButton, openView } from "./social.ts";

declare global {
  interface Window {
    /** The page's connections, oldest first. */
    connections: RTCPeerConnection[];
  }
}

const TOLERANCE_HZ = 25;

/** The panel of the call that a page is in. */
export const findCall = (page: Page): Locator => page.getByRole("region", { name: "Call", exact: true });

/** The prompt of a call that rings. */
export const findPrompt = (page: Page): Locator => page.getByRole("region", { name: "Incoming call" });

/** A person's tile in the call. */
export const findTile = (page: Page, name: string): Locator =>
  findCall(page).getByRole("listitem").filter({ hasText: name });

/** Creates an account in a home. */
export async function moveIn(
  internet: Internet,
  home: Home,
  name: string,
  options?: BrowserContextOptions,
): Promise<Page> {
  const page = await internet.openPage(home, options);
  await page.addInitScript(() => {
    window.connections = [];
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        window.connections.push(this);
      }
    };
  });
  await createAccount(page, name);
  return page;
}

/** Puts Ann and Ben into the two homes. Ben has accepted her first message, and both have the chat open. */
export async function meet(internet: Internet, bensOptions?: BrowserContextOptions): Promise<[ann: Page, ben: Page]> {
  const [ann, ben] = await Promise.all([moveIn(internet, 1, "Ann"), moveIn(internet, 2, "Ben", bensOptions)]);
  await Promise.all([ann.goto(`/chat/${await readDid(ben)}`), openView(ben, "Chat")]);
  await say(ann, "May I call?");
  await openChat(ben, "May I call?");
  await say(ben, "Please do");
  await expect(findMessage(ann, "Please do")).toBeVisible();
  return [ann, ben];
}

/** The names of the microphone and the camera whose tracks a page's last connection sends. */
export function readSentDevices(page: Page): Promise<(string | undefined)[]> {
  return page.evaluate(() =>
    window.connections
      .at(-1)!
      .getSenders()
      .map(({ track }) => (track?.readyState === "live" ? track.label : undefined)),
  );
}

/** Ends the tracks that a page sends, as unplugging does, and from then on refuses their devices. */
export function unplugDevices(page: Page): Promise<void> {
  return page.evaluate(() => {
    const tracks = window.connections
      .at(-1)!
      .getSenders()
      .flatMap(({ track }) => track ?? []);
    const gone = tracks.map((track) => track.getSettings().deviceId ?? "");
    const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = (wanted) =>
      open(JSON.parse(gone.reduce((text, id) => text.replace(id, "gone"), JSON.stringify(wanted))));
    for (const track of tracks) {
      track.stop();
      track.dispatchEvent(new Event("ended"));
    }
  });
}

/** Turns off a page's echo cancellation and noise suppression, which one machine cannot do for four people. */
export function skipAudioProcessing(page: Page): Promise<void> {
  return page.evaluate(() => {
    const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    const raw = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };
    navigator.mediaDevices.getUserMedia = (wanted) => open({ ...wanted, audio: wanted?.audio && raw });
  });
}

/** Calls from the open chat, and accepts on the other page. */
export async function callAndAccept(caller: Page, callee: Page): Promise<void> {
  await findButton(caller, "Start an audio call").click();
  await findButton(findPrompt(callee), "Accept").click();
}

/** Waits until a tile plays the tone of a home. */
export async function expectTone(tile: Locator, home: Home): Promise<void> {
  await expect(tile.locator("audio")).toHaveJSProperty("paused", false);
  const measureError = async () => Math.abs(((await measureTone(tile)) ?? 0) - TONES[home]);
  await expect.poll(measureError, { intervals: [0] }).toBeLessThan(TOLERANCE_HZ);
}

/** Listens to a tile for a second. Returns the loudest frequency, or undefined for silence. */
export function measureTone(tile: Locator): Promise<number | undefined> {
  return tile.locator("audio").evaluate(async (audio: HTMLAudioElement) => {
    const context = new AudioContext();
    const analyser = new AnalyserNode(context, { fftSize: 8_192, smoothingTimeConstant: 0 });
    context.createMediaStreamSource(audio.srcObject as MediaStream).connect(analyser);
    const levels = new Float32Array(analyser.frequencyBinCount);
    let loudest: { decibels: number; frequency?: number } = { decibels: -60 };
    while (context.currentTime < 1) {
      await new Promise((resolve) => setTimeout(resolve, 50));
      analyser.getFloatFrequencyData(levels);
      const decibels = Math.max(...levels);
      const frequency = (levels.indexOf(decibels) * context.sampleRate) / analyser.fftSize;
      if (decibels > loudest.decibels) loudest = { decibels, frequency };
    }
    await context.close();
    return loudest.frequency;
  });
}

/** Waits until a tile's picture moves. */
export async function expectPicture(tile: Locator): Promise<void> {
  const countFrames = () =>
    tile.locator("video").evaluate((video: HTMLVideoElement) => video.getVideoPlaybackQuality().totalVideoFrames);
  await expect.poll(countFrames).toBeGreaterThan((await countFrames()) + 1);
}

/** The address to which a page's last connection sends its media. */
export function readRemoteAddress(page: Page): Promise<string | undefined> {
  return page.evaluate(async () => {
    const stats = await window.connections.at(-1)!.getStats();
    const transport = [...stats.values()].find(({ type }) => type === "transport");
    return stats.get(stats.get(transport.selectedCandidatePairId)?.remoteCandidateId)?.address;
  });
}
