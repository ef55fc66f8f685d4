import { test as base, expect, type Page } from "@playwright/test";
import { expectAccessible, expectNoOverflow, readCopyable, readDid } from "./fixtures.ts";
import {
  callAndAccept,
  expectPicture,
  expectTone,
  findCall,
  findPrompt,
  findTile,
  measureTone,
  meet,
  moveIn,
  readRemoteAddress,
  readSentDevices,
  skipAudioProcessing,
  unplugDevices,
} from "./support/calls.ts";
import { choose, createCircle, findMessage, openChat, registerAtCli, say } from "./support/chat.ts";
import { findMissing, Internet, type InternetOptions } from "./support/internet.ts";
import { findButton, findPost, findRow, openView, submitText } from "./support/social.ts";

const PHONE = { viewport: { width: 360, height: 700 }, colorScheme: "dark" } as const;
const CONE: InternetOptions = { nat: "cone", servers: "stun" };
const TWO_OPERATORS: InternetOptions = { ...CONE, hasTwoOperators: true };

const test = base.extend<{ openInternet: (options: InternetOptions) => Promise<Internet> }>({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
  openInternet: async ({}, use, testInfo) => {
    let internet: Internet | undefined;
    await use(async (options) => {
      internet = new Internet(options);
      await internet.start();
      return internet;
    });
    await internet?.dispose(testInfo);
    expect(internet?.violations ?? []).toEqual([]);
  },
});

const missing = findMissing();
test.skip(missing !== undefined, missing);

/** Checks the page with axe, and leaves a screenshot in the test's folder. */
async function inspect(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: test.info().outputPath(`${name}.png`) });
  await expectAccessible(page);
  await expectNoOverflow(page);
}

async function expectBothTones(ann: Page, ben: Page): Promise<void> {
  await Promise.all([expectTone(findTile(ann, "Ben"), 2), expectTone(findTile(ben, "Ann"), 1)]);
}

test("two browsers behind NATs hear each other's tone, from the chat's button", async ({ openInternet }) => {
  const [ann, ben] = await meet(await openInternet(CONE));
  // It rings outside the chat too, in a page that has not loaded the code of calls.
  await ben.goto("/");
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  expect([await readRemoteAddress(ann), await readRemoteAddress(ben)]).toEqual(["11.0.0.12", "11.0.0.11"]);

  await findButton(ben, "Leave the call").click();
  await expect(ann.getByText("The call has ended.")).toBeVisible();
  await expect(findCall(ann)).toBeHidden();
  await expect(findMessage(ann, "Audio call")).toContainText(/Ended after 0:\d\d/);
  await expect(ann.getByRole("log").getByRole("article")).toHaveCount(3);
});

test("two browsers at two operators hear each other's tone @soak", async ({ openInternet }) => {
  const internet = await openInternet(TWO_OPERATORS);
  const [ann, ben] = await meet(internet);
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  await findButton(ben, "Leave the call").click();
  await expect(findMessage(ann, "Audio call")).toContainText(/Ended after \d:\d\d/);

  await test.step("the sender learns that the other operator is away", async () => {
    await internet.nodeOf(2).stop();
    await say(ann, "Still there?");
    await expect(ann.getByText("Your operator cannot reach one person's operator now")).toBeVisible();
  });
});

test("friends at two operators post, answer and are notified without the chat, and then call @soak", async ({
  openInternet,
}) => {
  const internet = await openInternet(TWO_OPERATORS);
  const [ann, ben] = await Promise.all([moveIn(internet, 1, "Ann"), moveIn(internet, 2, "Ben")]);
  const [annsDid, bensDid] = await Promise.all([readDid(ann), readDid(ben)]);
  const cleo = (...args: string[]) => internet.nodeOf(2).cli(...args, "--key", "cleo");
  const [annsPost, bensPost] = [findPost(ann, "We have moved"), findPost(ben, "We have moved")];

  async function reply(page: Page, text: string, readers: RegExp): Promise<void> {
    await expect(page.getByRole("alertdialog")).toContainText(readers);
    await page.getByLabel("Your reply").fill(text);
    await inspect(page, "reply");
    await findButton(page, "Send").click();
    await expect(page.getByRole("alertdialog")).toBeHidden();
  }

  await test.step("an accepted request notifies", async () => {
    await registerAtCli(internet.nodeOf(2), "cleo");
    await cleo("feed");
    await cleo("friend", "request", annsDid);
    await openView(ann, "Notifications");
    await findButton(ann, "Accept request").click();
    await expect.poll(() => cleo("notifications")).toContain("friend-accepted");
    await ann.goto(`/profile/${bensDid}`);
    await findButton(ann, "Add friend").click();
    await Promise.all([openView(ann, "Notifications"), openView(ben, "Notifications")]);
    await findButton(ben, "Accept request").click();
    await expect(findRow(ann, "accepted your friend request")).toContainText("Ben");
  });

  await test.step("a browser and the command line answer a post for friends", async () => {
    await Promise.all([openView(ann, "Home"), openView(ben, "Home")]);
    await findButton(ann, "New post").click();
    await ann.getByLabel("Audience").selectOption("friends");
    await submitText(ann, "We have moved");
    await choose(bensPost, "Message options", "🎉");
    await findButton(bensPost, "Reply").click();
    await reply(ben, "Where to?", /Only you and .*Ann/);
    const [{ id }] = JSON.parse(await cleo("feed", "--json")).posts;
    await cleo("react", id, "🎉");
    await cleo("post", "At last", "--reply-to", id);
    await expect(annsPost.getByRole("list", { name: "Reactions" })).toHaveText("🎉 2");
    await choose(findRow(ann, "At last"), "Message options", "Reply");
    await reply(ann, "Come and see", /Only you and/);
    await expect.poll(() => cleo("thread", id)).toMatch(/We have moved.*At last.*Come and see/s);
    await expect(bensPost.getByRole("list", { name: "Reactions" })).toHaveText("🎉 1");
    await expect(bensPost.getByRole("list", { name: "Replies" }).getByRole("listitem")).toHaveText([/Where to/]);
    await inspect(ann, "replies");
  });

  await test.step("replies and an invitation notify", async () => {
    // Each reply counts once, although Ben's is also an unread chat.
    await expect(ann).toHaveTitle(/^\(2\)/);
    await openView(ann, "Notifications");
    await expect(findRow(ann, "Where to?")).toContainText("replied to you New");
    await expect(ann).toHaveTitle(/^\(1\) Notifications/);
    await inspect(ann, "notifications");
    await openView(ann, "Chat");
    await createCircle(ann, "Movers", [bensDid]);
    await openView(ben, "Notifications");
    await findRow(ben, "invited you to a circle").getByRole("link", { name: "Movers" }).click();
    await findButton(ben, "Join").click();
  });

  await test.step("Ben calls the circle, whose home is the other operator", async () => {
    await callAndAccept(ben, ann);
    await expectBothTones(ann, ben);
  });
});

for (const isRelayOnly of [true, false]) {
  const policy = isRelayOnly ? "when it is the only way allowed" : "when no direct path works";
  test(`behind symmetric NATs, TURN takes the node's credential ${policy} @soak`, async ({ openInternet }) => {
    const [ann, ben] = await meet(await openInternet({ nat: "symmetric", servers: "turn", isRelayOnly }));
    await callAndAccept(ann, ben);
    await expectBothTones(ann, ben);
    expect([await readRemoteAddress(ann), await readRemoteAddress(ben)]).toContain("11.0.0.2");
    const offered = await ann.evaluate(() => window.connections[0]?.remoteDescription?.sdp ?? "");
    expect(/ typ (host|srflx)/.test(offered)).toBe(!isRelayOnly);
  });
}

test("mute and the camera work on a phone, and a call outlasts its node @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, ben] = await meet(internet, PHONE);
  await findButton(ann, "Start a video call").click();
  await expect(findPrompt(ben)).toContainText("Incoming video call");
  await inspect(ben, "ringing");
  await findButton(findPrompt(ben), "Accept with video").click();
  await Promise.all([expectPicture(findTile(ben, "Ann")), expectPicture(findTile(ann, "Ben"))]);

  await findButton(ann, "Mute").click();
  await expect(findTile(ben, "Ann").getByRole("img", { name: "Muted" })).toBeVisible();
  await expect.poll(() => measureTone(findTile(ben, "Ann"))).toBeUndefined();
  await inspect(ben, "phone-large");
  await findButton(ben, "Shrink the call").click();
  await inspect(ben, "phone-small");
  await findButton(ann, "Turn the camera off").click();
  await expect(findTile(ben, "Ann").locator("video")).toHaveCount(0);
  await findButton(ann, "Shrink the call").click();
  await inspect(ann, "desktop");

  await internet.node.stop();
  await findButton(ann, "Unmute").click();
  await expectBothTones(ann, ben);
  await ann.close();
  await expect(findCall(ben)).toBeHidden();
});

test("four people see each other, and a fifth gets in only when one has left @soak", async ({ openInternet }) => {
  test.setTimeout(420_000);
  const internet = await openInternet(CONE);
  const people = [];
  for (const [i, name] of ["Ann", "Ben", "Cleo", "Dan", "Eve"].entries()) {
    const home = i % 2 === 0 ? 1 : 2;
    people.push({
      name,
      home,
      page: await moveIn(internet, home, name, { viewport: { width: 800, height: 500 } }),
    } as const);
  }
  const [ann, ben, cleo, dan, eve] = people.map(({ page }) => page) as [Page, Page, Page, Page, Page];
  await openView(ann, "Chat");
  await choose(ann, "New chat", "Create a circle");
  await ann.getByLabel("Circle name").fill("Band");
  for (const did of await Promise.all([ben, cleo, dan, eve].map(readDid))) {
    await ann.getByLabel("Invite people").fill(did);
    await ann
      .getByRole("dialog")
      .getByRole("button", { name: did.slice(10, 27) })
      .click();
  }
  await findButton(ann, "Create circle").click();
  for (const page of [ben, cleo, dan, eve]) {
    await openView(page, "Chat");
    await openChat(page, "Band");
    await findButton(page, "Join").click();
  }
  await expect(ann.getByText("5 members")).toBeVisible();
  for (const { page } of people) await skipAudioProcessing(page);

  await findButton(ann, "Start an audio call").click();
  await findButton(findPrompt(eve), "Decline").click();
  // One machine is too slow for all at once, so they come in turn, and the cameras come last.
  const enter = async (page: Page, count: number) => {
    await findButton(findMessage(page, "Ongoing"), "Join").press("Enter");
    await expect(findCall(page).getByRole("listitem")).toHaveCount(count);
    await expect(findCall(page)).not.toContainText("Connecting…", { timeout: 75_000 });
    await expect(findCall(page)).not.toContainText(/Could not connect|Does not respond|Disconnected/, {
      timeout: 1_000,
    });
  };
  for (const [i, page] of [ben, cleo, dan].entries()) await enter(page, i + 2);

  await findButton(findMessage(eve, "Ongoing"), "Join").click();
  await expect(eve.getByRole("alert")).toContainText("This call is full");
  await findButton(ann, "Leave the call").click();
  await expect(findTile(ben, "Ann")).toBeHidden();
  await expect(findButton(findMessage(ann, "Ongoing"), "Join")).toBeVisible();
  await say(ann, "Your turn");
  await expect(findMessage(eve, "Your turn")).toBeVisible();
  await ann.close();
  await enter(eve, 4);

  const seated = people.slice(1);
  for (const { page } of seated) await findButton(page, "Turn the camera on").click();
  for (const { page } of seated) {
    const others = seated.filter((other) => other.page !== page);
    await Promise.all(others.map(({ name }) => expectPicture(findTile(page, name))));
    await Promise.all(others.map(({ name, home }) => expectTone(findTile(page, name), home)));
  }
});

test("the command line shows a browser's call as one line @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, cleo] = await Promise.all([moveIn(internet, 1, "Ann"), registerAtCli(internet.node, "cleo")]);
  await ann.goto(`/chat/${cleo}`);
  await findButton(ann, "Start a video call").click();
  await findButton(ann, "Leave the call").click();
  await expect(findMessage(ann, "Video call")).toContainText("No answer");
  await internet.node.cli("messages", "accept", await readDid(ann), "--key", "cleo");
  const shown = await internet.node.cli("messages", await readDid(ann), "--key", "cleo");
  expect(shown.match(/^[*|] .*/gm)).toEqual(["* video call, not answered"]);
});

test("calling back rings, even before the other side has left the last call @soak", async ({ openInternet }) => {
  const [ann, ben] = await meet(await openInternet(CONE));
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  const gate = Promise.withResolvers<void>();
  await ann.route("**/AppendEntr*", async (route) => {
    await gate.promise;
    await route.continue();
  });
  await findButton(ben, "Leave the call").click();
  await expect(findCall(ann)).toBeHidden();

  await findButton(ben, "Start an audio call").click();
  await expect(findTile(ben, "Ann")).toBeVisible();
  gate.resolve();

  await findButton(findPrompt(ann), "Accept").click();
  await expectBothTones(ann, ben);
});

test("a declined call says so, and the fourth in a row does not ring @soak", async ({ openInternet }) => {
  const [ann, ben] = await meet(await openInternet(CONE));
  for (let count = 1; count <= 3; count++) {
    await findButton(ann, "Start an audio call").click();
    await findButton(findPrompt(ben), "Decline").click();
    for (const page of [ann, ben]) await expect(findMessage(page, "Declined")).toHaveCount(count);
  }
  await findButton(ann, "Start an audio call").click();
  const join = findButton(findMessage(ben, "Ongoing"), "Join");
  await expect(join).toBeVisible();
  await inspect(ben, "lines");
  await expect(findPrompt(ben)).toBeHidden();
  await join.click();
  await expectBothTones(ann, ben);
});

test("a call is missed after 45 s, also if its caller's clock is an hour ahead @soak", async ({ openInternet }) => {
  const [ann, ben] = await meet(await openInternet(CONE));
  await ann.addInitScript(() => {
    const now = Date.now;
    Date.now = () => now() + 3_600_000;
  });
  await ann.reload();
  await openView(ben, "Home");
  await findButton(ann, "Start an audio call").click();
  await expect(findPrompt(ben)).toBeVisible();
  const startMs = Date.now();
  await expect(findPrompt(ben)).toBeHidden({ timeout: 47_000 });
  expect(Date.now() - startMs).toBeGreaterThan(35_000);

  await expect(findMessage(ann, "Audio call")).toContainText("No answer");
  await openView(ben, "Chat");
  await expect(ben.getByRole("img", { name: "unread" })).toBeVisible();
  await openChat(ben, "Missed call");
  await expect(findMessage(ben, "Audio call")).toContainText("Missed");
});

test("a stranger does not ring, and a blocked person does not either @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, ben] = await meet(internet);
  const eve = await moveIn(internet, 1, "Eve");
  await eve.goto(`/chat/${await readDid(ben)}`);
  await findButton(eve, "Start an audio call").click();
  await openChat(ben, "Eve");
  await expect(findButton(findMessage(ben, "Ongoing"), "Join")).toBeVisible();
  await expect(findPrompt(ben)).toBeHidden();

  await ben.goto(`/profile/${await readDid(ann)}`);
  await choose(ben, "Profile options", "Block account");
  await ben.getByRole("alertdialog").getByRole("button", { name: "Block" }).click();
  await expect(ben.getByText(/^Blocked /)).toBeVisible();
  await findButton(ann, "Start an audio call").click();
  await expect(findCall(ann)).toContainText("Calling…");
  // Ben's device has read all that came before these.
  await say(ann, "Are you there?");
  await expect(findMessage(ann, "Are you there?")).not.toContainText("Not sent yet");
  await say(eve, "Sorry to disturb");
  await openView(ben, "Chat");
  await expect(ben.getByRole("list", { name: "Requests" })).toContainText("Sorry to disturb");
  await expect(findPrompt(ben)).toBeHidden();
});

test("an answer stops the person's other device, which can then take the call over @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, ben] = await meet(internet);
  const phone = await internet.openPage(2);
  await phone.goto("/sign-in/approval");
  await phone.getByLabel("Your name or DID").fill("Ben");
  await phone.getByRole("button", { name: "Ben" }).click();
  await openView(ben, "Settings");
  await findButton(ben, "Approve a device").click();
  await ben.getByLabel("Device name").fill("phone");
  await ben.getByLabel("Device request").fill(await readCopyable(phone, "Device request"));
  await findButton(ben.getByRole("dialog"), "Approve").click();
  await expect(phone).toHaveURL("/");
  await phone.goto(`/chat/${await readDid(ann)}`);
  await say(phone, "On my phone too");
  await expect(findMessage(ann, "On my phone too")).toBeVisible();

  await findButton(ann, "Start an audio call").click();
  await expect(findPrompt(phone)).toBeVisible();
  await findButton(findPrompt(ben), "Accept").click();
  await expect(findPrompt(phone)).toBeHidden({ timeout: 15_000 });
  await expectBothTones(ann, ben);

  await findButton(findMessage(phone, "Ongoing"), "Join").click();
  await expect(ben.getByText("The call goes on in your other browser")).toBeVisible();
  await expectBothTones(ann, phone);
});

test("a call survives new addresses on either side, and half a minute offline @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, ben] = await meet(internet);
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  const expectPath = async (page: Page, address: string) => {
    await expect.poll(() => readRemoteAddress(page), { timeout: 45_000 }).toBe(address);
    for (const one of [ann, ben]) await expect(findCall(one).getByRole("status")).toHaveText("Connected");
    await expectBothTones(ann, ben);
  };

  await test.step("Ben goes from one network to another", async () => {
    await internet.unplug(2);
    await internet.plugIn(2, 22);
    await expectPath(ann, "11.0.0.22");
  });

  await test.step("Ann's public address changes, which her browser does not report", async () => {
    await internet.renumberRouter(1, 21);
    await expectPath(ben, "11.0.0.21");
  });

  await test.step("Ann is offline for longer than a call without restarts waits", async () => {
    await internet.unplug(1);
    await expect(findCall(ben).getByRole("status")).toHaveText("Reconnecting…");
    await expect(findCall(ann).getByRole("status")).toHaveText("Reconnecting…");
    await ann.waitForTimeout(25_000);
    await internet.plugIn(1, 31);
    await expectPath(ben, "11.0.0.31");
  });
  await findButton(ann, "Mute").click();
  await expect(findTile(ben, "Ann").getByRole("img", { name: "Muted" })).toBeVisible();
});

test("a relayed call survives a change of network @soak", async ({ openInternet }) => {
  const internet = await openInternet({ nat: "symmetric", servers: "turn", isRelayOnly: true });
  const [ann, ben] = await meet(internet);
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  await internet.unplug(2);
  await expect(findCall(ann).getByRole("status")).toHaveText("Reconnecting…");
  await internet.plugIn(2, 22);
  await expect(findCall(ann).getByRole("status")).toHaveText("Connected");
  await expectBothTones(ann, ben);
});

test("the microphone and the camera are switched, remembered, and replaced when unplugged @soak", async ({
  openInternet,
}) => {
  const [ann, ben] = await meet(await openInternet({ ...CONE, hasSeveralCameras: true }), PHONE);
  // The second of these cameras measures depth, which WebRTC does not send.
  const chosen = ["Fake Audio Input 2", "fake_device_2"] as const;
  await callAndAccept(ann, ben);
  await expectTone(findTile(ann, "Ben"), 2);
  await findButton(ben, "Turn the camera on").click();
  await findButton(ben, "Mute").click();
  await findButton(ben, "Choose devices").click();
  await findCall(ben).getByLabel("Microphone", { exact: true }).selectOption({ label: chosen[0] });
  await findCall(ben).getByLabel("Camera", { exact: true }).selectOption({ label: chosen[1] });
  await expect.poll(() => readSentDevices(ben)).toEqual(chosen);
  await expectPicture(findTile(ann, "Ben"));
  expect(await measureTone(findTile(ann, "Ben"))).toBeUndefined();
  await findButton(ben, "Unmute").click();
  await expectTone(findTile(ann, "Ben"), 2);
  await inspect(ben, "devices");
  await findButton(ben, "Leave the call").click();
  await expect(findCall(ann)).toBeHidden();

  await ben.reload();
  await findButton(ben, "Start a video call").click();
  await findButton(findPrompt(ann), "Accept").click();
  await expectPicture(findTile(ann, "Ben"));
  expect(await readSentDevices(ben)).toEqual(chosen);
  await unplugDevices(ben);
  await expect(ben.getByText("The call now uses another")).toBeVisible();
  await expect.poll(() => readSentDevices(ben)).toEqual(["Fake Default Audio Input", "fake_device_0"]);
  await Promise.all([expectPicture(findTile(ann, "Ben")), expectTone(findTile(ann, "Ben"), 2)]);
});

test("a dead path ends the call, once restarts have found no other @soak", async ({ openInternet }) => {
  const internet = await openInternet(CONE);
  const [ann, ben] = await meet(internet);
  await callAndAccept(ann, ben);
  await expectBothTones(ann, ben);
  await internet.cutMedia(2);
  const expectLoss = (page: Page) => expect(page.getByRole("alert")).toContainText("was lost", { timeout: 80_000 });
  await Promise.all([ann, ben].map(expectLoss));
  await expect(findCall(ann)).toBeHidden();
});

test("a certificate that does not match the fingerprint gets no media @soak", async ({ openInternet }) => {
  const [ann, ben] = await meet(await openInternet(CONE));
  // To Ben's browser, this is the same as somebody on the path who answers with a certificate of their own.
  await ben.evaluate(() => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        // This event sometimes comes before the transport has failed, so the warning must not depend on it.
        this.addEventListener("connectionstatechange", (event) => event.stopImmediatePropagation());
      }

      override setRemoteDescription({ type, sdp = "" }: RTCSessionDescriptionInit): Promise<void> {
        const wrong = `a=fingerprint:sha-256 ${Array(32).fill("AB").join(":")}`;
        return super.setRemoteDescription({ type, sdp: sdp.replace(/a=fingerprint:.*/g, wrong) });
      }
    };
  });
  await callAndAccept(ann, ben);
  await expect(ben.getByRole("alert")).toContainText("did not match its fingerprint");
  await expect(findCall(ben)).toBeHidden();
  await expect(findCall(ann)).toBeHidden();
  await expect(findMessage(ben, "Audio call")).toContainText(/Ended(?! after)/);
});

test("without servers, a call works within a home, and names the setting between two @soak", async ({
  openInternet,
}) => {
  const internet = await openInternet({ nat: "cone", servers: "none" });
  const [ann, ben] = await meet(internet);
  await callAndAccept(ann, ben);
  await expect(ann.getByRole("alert")).toContainText("has set no ice.servers", { timeout: 40_000 });

  const cleo = await moveIn(internet, 1, "Cleo");
  await ann.goto(`/chat/${await readDid(cleo)}`);
  await say(ann, "Call me");
  await cleo.goto(`/chat/${await readDid(ann)}`);
  await callAndAccept(cleo, ann);
  await expectTone(findTile(ann, "Cleo"), 1);
});

test("a refused microphone stops a call before it rings, and a refused camera does not @soak", async ({
  openInternet,
}) => {
  const [ann, ben] = await meet(await openInternet(CONE), { ...PHONE, permissions: [] });
  await findButton(ben, "Start an audio call").click();
  await expect(ben.getByRole("alert")).toContainText("may not use your microphone");
  await inspect(ben, "refused");
  await expect(findMessage(ben, "Audio call")).toHaveCount(0);

  await ben.context().grantPermissions(["microphone"]);
  await findButton(ben, "Start a video call").click();
  await expect(ben.getByRole("alert")).toContainText("may not use your camera");
  await findButton(findPrompt(ann), "Accept").click();
  await expectBothTones(ann, ben);
});
