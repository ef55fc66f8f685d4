// Answers every encrypted message once, also over kill -9. Needs a node: ./vivim node
import { Account } from "@vivim/client";

const [folder, person] = process.argv.slice(2);
if (!folder) {
  console.error("usage: node bot.ts FOLDER [DID to greet]");
  process.exit(2);
}

const node = process.env.VIVIM_NODE_URL ?? "http://127.0.0.1:8080";
const account = await Account.open({ node, folder, name: "Echo" });
console.log(account.did);
if (person) await account.messages.send(person, "ping");

for await (const message of account.messages.inbox({ joinsCircles: true })) {
  const { text } = message.content;
  // A stranger's control characters could act on the terminal.
  console.log(`${message.sender}: ${text.replace(/\p{Cc}/gu, " ")}`);
  // Two bots would otherwise answer each other for ever.
  if (text.startsWith("You said")) continue;
  await account.messages.reply(message, `You said: ${text}`);
}
