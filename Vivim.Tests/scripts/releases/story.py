"""What a release stores for its fixture, and the questions that show it. Each chapter belongs to the release that began it."""
import base64
import hashlib
import json
import subprocess
import urllib.parse
from typing import Any

from programs import Programs

# Longer than one leaf of a file's tree.
ATTACHMENT = bytes(index % 251 for index in range(1_300_000))
PROVIDER_SECRET = "sk-sealed-by-the-release"
BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
FORM = "application/x-www-form-urlencoded"


def encode_base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Story:
    def __init__(self, programs: Programs, provider: str, bot: str | None) -> None:
        self.programs = programs
        self.bot = bot
        # Each query, with a text that its answer must have.
        self.questions: dict[str, str] = {}
        # The queries whose answers a restore changes on purpose.
        self.lost_by_restore: list[str] = []
        # What the tests need in order to go on, such as tokens.
        self.facts: dict[str, str] = {"provider": provider}

    def begin(self) -> None:
        """Stores what must be old by the time of the rest."""
        self.register("ann", "bob")
        if not self.programs.is_at_least("0.2.0"):
            return
        self.delete_account("gus")
        self.programs.tell(
            "agents define watcher --tools chain_status --level autonomous --model rules",
            "agents start watcher")
        self.programs.ask("agents assign watcher chain_status")
        self.programs.tell("agents stop watcher")
        self.programs.await_answer("events", "ANCHORED")

    def go_on(self) -> None:
        self.store_follows()
        for version, chapters in (
            ("0.1.0b", [self.store_posts, self.store_api_keys]),
            ("0.1.0c", [self.store_messages, self.store_logs, self.store_agents]),
            ("0.2.0", [self.store_moderation, self.store_threads, self.store_sign_in, self.store_bot, self.archive]),
        ):
            for chapter in chapters if self.programs.is_at_least(version) else []:
                chapter()
        if self.programs.is_at_least("0.1.0c"):
            # A running agent would go on adding to its log.
            self.programs.tell("agents stop moderation", "account export @export --key ann")

    def register(self, *names: str) -> None:
        for name in names:
            recovery = f"--recovery @{name}.recovery" if self.programs.is_at_least("0.1.0b") else ""
            self.programs.tell(f"key new {name}", f"id register --key {name} {recovery}")

    def publish(self, arguments: str) -> str:
        return str(self.programs.ask(f"post {arguments}")["transactionId"])

    def delete_account(self, name: str) -> None:
        self.register(name)
        self.programs.tell(f"profile set {name.title()} --key {name}", f"post farewell --key {name}")
        self.programs.tell(f"account delete --yes --key {name}")
        self.questions[f"id show {name}"] = '"deletedAtMs":1'

    def store_follows(self) -> None:
        self.programs.tell(
            "follow ann --key bob", "genesis show -o @genesis", "proof follow bob ann -o @proof --genesis @genesis")
        self.questions |= {
            "genesis show": "vivim-", "id show ann": "did:vivim:", "followers ann": '"total":1', "events": "FOLLOWED",
        }

    def store_posts(self) -> None:
        (self.programs.folder / "attachment").write_bytes(ATTACHMENT)
        self.programs.tell("profile set Annabel --key ann", "mute bob --key ann")
        self.facts["post"] = self.publish("hello --attach @attachment --mention bob --key ann")
        self.questions |= {
            "profile show ann --key bob": "Annabel",
            "feed --key bob": "hello",
            "search hello --key bob": "hello",
            "notifications --key bob": "mention",
            "content pins --key ann": str(len(ATTACHMENT)),
            "preferences list --key ann": "did:vivim:",
        }

    def store_api_keys(self) -> None:
        self.programs.write_secret("secret", PROVIDER_SECRET)
        self.programs.tell(
            f"keys add openai --from-file @secret --address {self.facts['provider']} --allow-private-address",
            "keys create app --budget 1usd/day",
            "ai ask hello --model gpt-4o-mini",
            "ai remember tea --key ann")
        self.questions |= {"keys show app": "1000000", "keys report": "gpt-4o-mini", "ai recall --key ann": "tea"}
        # A restore locks the API keys, and backups of format 2 hold no AI tables.
        self.lost_by_restore.append("keys show app")
        if not self.programs.is_at_least("0.1.0c"):
            self.lost_by_restore += ["keys report", "ai recall --key ann"]

    def store_messages(self) -> None:
        self.register("cat")
        self.programs.tell(
            "message bob lunch --key ann",
            "circle create hikers --key ann",
            "circle invite hikers bob --key ann",
            "circle join hikers --key bob",
            "message circle:hikers boots --key ann",
            # This invitation stays open.
            "circle invite hikers cat --key ann",
            "messages --key bob",
            "messages --key ann")
        self.questions |= {
            "messages ann --key bob": "lunch",
            "messages circle:hikers --key bob": "boots",
            "circle show hikers --key ann": '"member"',
        }
        if not self.programs.is_at_least("0.2.0"):
            return
        self.programs.tell(
            "circle create choir --key bob", "message circle:choir scales --key bob", "circle move choir --key bob")
        self.questions |= {"messages bob --key ann": "DELIVERY_STATE_DELIVERED", "messages circle:choir --key bob": "scales"}

    def store_logs(self) -> None:
        self.programs.tell(
            "draft set trip Friday --key ann",
            "draft set gone Monday --key ann",
            f"bookmark add {self.facts['post']} --note keeper --key ann",
            "sync --key ann",
            "draft remove gone --key ann",
            "sync compact --key ann" if self.programs.is_at_least("0.2.0") else "sync --key ann")
        self.questions |= {
            "draft list --key ann": "trip", "draft show trip --key ann": "Friday", "bookmark list --key ann": "keeper",
        }

    def store_agents(self) -> None:
        validator = min((self.programs.folder / self.programs.keys).glob("validator*.key"))
        self.programs.tell(
            "agents start moderation",
            f"report {self.facts['post']} spam --key bob",
            "chat ask weather --key ann",
            f"wallet send bob 12.5 --key {validator}")
        self.facts["grantToken"] = self.programs.ask("mcp grant --name laptop --tool create_post --key ann")["token"]
        self.programs.await_answer("agents log moderation", "review_report")
        self.questions |= {
            "chat show --key ann": "weather",
            "mcp list --key ann": "laptop",
            "agents log moderation": "review_report",
            "wallet balance bob": "12500000",
        }
        # A restore ends the grants.
        self.lost_by_restore.append("mcp list --key ann")

    def store_moderation(self) -> None:
        self.register("dan")
        (self.programs.folder / "forbidden").write_text("a purged file")
        cid = self.programs.ask("content put @forbidden --key dan")["cid"]
        post = self.publish("rude --key dan")
        self.programs.tell(
            f"takedown add {cid} --reason illegal",
            f"takedown purge {cid}",
            f"takedown add {post} --reason rude",
            f"takedown appeal {post} --reason sorry --key dan",
            f"report {self.facts['post']} abuse --private --comment loud --key bob",
            "resident invite --uses 3 --note neighbours",
            "resident remove dan --reason gone")
        self.questions |= {
            "takedown list --all": "illegal",
            "moderation queue": "loud",
            "resident invitations": "neighbours",
            "resident list": "gone",
        }
        # A restore revokes the invitations, which may have been used since.
        self.lost_by_restore.append("resident invitations")

    def store_threads(self) -> None:
        post = self.publish("question --replies mentioned --mention cat --key bob")
        reply = self.publish(f"heckle --reply-to {post} --key cat")
        self.programs.tell(f"replies hide {reply} --key bob", "mute-word spoiler --key ann")
        self.questions[f"thread {post} --key bob"] = "question"
        self.delete_account("hal")

    def store_sign_in(self) -> None:
        """Signs an OAuth client in, as the web app's consent page does, and notes the key that signs pushes."""
        programs = self.programs
        token = programs.ask("token --key bob")["token"]
        created = self.post_json("/v1/grants", {"name": "editor", "forSignIn": True}, token)
        request = encode_base64url(self.decode_did_key(created["grant"]["device"]) + base64.b64decode(created["consent"]))
        programs.tell(f"device approve editor device:{request} --allow token --purpose agent --key bob")

        redirect = "https://client.example/callback"
        client = self.post_json("/oauth/register", {"client_name": "Editor", "redirect_uris": [redirect]})["client_id"]
        verifier = "v" * 64
        common = {"client_id": client, "redirect_uri": redirect}
        approval = self.post_form("/oauth/approve", common | {
            "response_type": "code",
            "code_challenge": encode_base64url(hashlib.sha256(verifier.encode()).digest()),
            "code_challenge_method": "S256",
        }, created["token"])
        code = urllib.parse.parse_qs(urllib.parse.urlsplit(approval["location"]).query)["code"][0]
        tokens = self.post_form(
            "/oauth/token", common | {"grant_type": "authorization_code", "code": code, "code_verifier": verifier})
        push_key = programs.post("/vivim.v1.WebPush/GetPushKey", bytes(5), "application/grpc-web+proto", token)
        self.facts |= {
            "oauthClient": client,
            "refreshToken": tokens["refresh_token"],
            # The answer's first frame has a header of five bytes.
            "pushKeyAnswer": base64.b64encode(push_key[5:5 + int.from_bytes(push_key[1:5])]).decode(),
        }

    def store_bot(self) -> None:
        """Has samples/bot.cs, on the release's C# library, answer one message."""
        assert self.bot is not None
        environment = self.programs.make_environment() | {"VIVIM_NODE": self.programs.grpc}
        command = [self.bot, str(self.programs.folder / "bot")]
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, encoding="utf-8") as bot:
            try:
                assert bot.stdout is not None
                did = self.facts["bot"] = bot.stdout.readline().strip()
                self.programs.tell(f"message {did} ping --key cat")
                self.programs.await_answer(f"messages {did} --key cat", "You said: ping")
            finally:
                bot.kill()
        self.questions[f"messages {did} --key cat"] = "You said: ping"

    def archive(self) -> None:
        self.programs.write_secret("passphrase", "correct horse battery staple")
        node = "node1" if self.programs.keys.startswith("network") else "local"
        self.programs.tell(
            f"workers run gc-{node} archive-log",
            "audit export @segments",
            "backup export-keys @node.keys --data @data --passphrase-file @passphrase")
        self.questions["agents log watcher"] = "chain_status"

    def post_json(self, path: str, body: object, token: str = "") -> Any:
        return json.loads(self.programs.post(path, json.dumps(body).encode(), "application/json", token))

    def post_form(self, path: str, fields: dict[str, str], token: str = "") -> Any:
        return json.loads(self.programs.post(path, urllib.parse.urlencode(fields).encode(), FORM, token))

    @staticmethod
    def decode_did_key(did: str) -> bytes:
        number = 0
        for digit in did.removeprefix("did:key:z"):
            number = number * 58 + BASE58.index(digit)
        return number.to_bytes(34)[2:]
