using System.Text.Json.Nodes;
using Google.Protobuf;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol.V1;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Messages, circles and private posts by the command line, against a whole node.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class MessageCommandTests : IAsyncLifetime
{
    private const string NewKey = "changed to a new key";

    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;

    public async ValueTask InitializeAsync()
    {
        await StartAsync();
        await Task.WhenAll(((string[])["alice", "bob", "carol"]).Select(async name =>
        {
            await RunAsync($"key new {name}");
            await RunAsync($"id register --recovery {folder.PathOf(name)} --key {name}");
        }));
    }

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task A_strangers_first_message_shows_as_a_request_and_a_conversation_follows()
    {
        var first = await IdAsync("message bob hi --key alice");
        var shown = await ShowAsync("messages --key bob");
        Assert.Contains("Requests: 1", shown, StringComparison.Ordinal);
        Assert.Contains("| hi", shown, StringComparison.Ordinal);

        var photo = Repository.PathOfFixture("media/tagged.jpg");
        var reply = await IdAsync($"message alice look --reply-to {first[..8]} --attach {photo} --alt view --key bob");
        await RunAsync("message alice unrelated --ai model --key bob");
        await RunAsync($"messages edit {reply} looked --key bob");
        await RunAsync($"messages react {reply} --key alice");
        Assert.Contains("\ndelivered\n| hi", await ShowAsync("messages --key alice"), StringComparison.Ordinal);
        Assert.Equal(["hi", "looked"], await TextsAsync($"messages --thread {reply} --key alice"));
        Assert.Equal(["looked"], await TextsAsync("messages bob --search VIEW --key alice"));
        shown = await ShowAsync("messages --key bob");
        string[] parts = ["edited", "image 1", "1 × 👍", "written by the AI model"];
        Assert.All(parts, part => Assert.Contains(part, shown, StringComparison.Ordinal));

        await RunAsync($"messages save {reply} -o {folder.PathOf("saved")} --key alice");
        Assert.InRange(new FileInfo(folder.PathOf("saved")).Length, 100, new FileInfo(photo).Length - 1);
        Assert.Equal("CIRCLE_FORBIDDEN", await ReasonAsync($"messages delete {reply} --key alice"));
        Assert.Equal("INVALID_ARGUMENT", await ReasonAsync("message alice myself --key alice"));
        await RunAsync("messages decline bob --key alice");
        Assert.Empty(await TextsAsync("messages --key alice"));
    }

    [Fact]
    public async Task A_message_to_a_lost_laptop_arrives_after_the_recovery_and_both_see_the_new_key()
    {
        await RunAsync("message alice hello --key bob");
        Assert.Equal("sent", $"{(await RunAsync("message bob flight --key alice"))["state"]}");
        var bob = $"{(await RunAsync("id show bob"))["did"]}";
        using (var lost = new KeyStore(folder.PathOf("keys")).Open("bob"))
        {
            Directory.Delete(folder.PathOf($"keys/.messages/{lost.PublicKey}"), recursive: true);
        }

        await RunAsync($"id recover bob2 --recovery {folder.PathOf("bob")}");
        Assert.Contains(
            "it has asked the sender's devices", await ShowAsync("messages --key bob2"), StringComparison.Ordinal);
        var before = await ShowAsync($"messages {bob} --key alice");
        Assert.Contains("\nsent\n| flight", before, StringComparison.Ordinal);
        Assert.Contains("* changed to a new key", before, StringComparison.Ordinal);

        Assert.Equal(["hello", "flight", NewKey], await TextsAsync("messages --key bob2"));
        Assert.Contains("\ndelivered\n| flight", await ShowAsync("messages --key alice"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_history_is_listed_with_a_warning_while_no_node_answers()
    {
        await RunAsync("message bob lunch --key alice");
        await RunAsync("circle create hikers --key alice");
        await gateway.DisposeAsync();
        try
        {
            var (_, shown, warning) = await InvokeAsync("messages bob --key alice");
            Assert.Contains("| lunch", shown, StringComparison.Ordinal);
            Assert.Contains("only what the device already has", warning, StringComparison.Ordinal);
            Assert.True((bool?)(await RunAsync("messages --key alice"))["isOffline"]);
            Assert.Contains("hikers", await ShowAsync("circle list --key alice"), StringComparison.Ordinal);
            Assert.Equal(VivimException.Unreachable, await ReasonAsync("messages --key carol"));
        }
        finally
        {
            await StartAsync();
        }
    }

    [Fact]
    public async Task Without_a_node_messages_wait_with_their_files_and_leave_in_order_unless_cancelled()
    {
        await RunAsync("message bob lunch --key alice");
        await RunAsync("messages accept alice --key bob");
        var photo = folder.PathOf("photo.jpg");
        File.Copy(Repository.PathOfFixture("media/tagged.jpg"), photo);
        await gateway.DisposeAsync();
        string pictured;
        try
        {
            pictured = await IdAsync($"message bob menu --attach {photo} --key alice");
            var slip = await IdAsync($"message bob slip --attach {photo} --key alice");
            File.Delete(photo);
            Assert.Equal("waiting", (string?)(await RunAsync("message bob noon --key alice"))["state"]);
            await RunAsync("post hello --to friends --key alice");
            await RunAsync($"messages cancel {slip} --key alice");
            Assert.Equal(["menu", "noon", "hello"], await TextsAsync("messages outbox --key alice"));
        }
        finally
        {
            await StartAsync();
        }

        // A message to another conversation does not wait for the photo.
        await RunAsync("post bye --to friends --key alice");
        Assert.Equal(["menu", "noon"], await TextsAsync("messages outbox --key alice"));
        await RunAsync("messages --key alice");

        Assert.Equal(["lunch", "menu", "noon"], await TextsAsync("messages alice --key bob"));
        await RunAsync($"messages save {pictured} -o {photo} --key bob");
        Assert.Empty(await TextsAsync("messages outbox --key alice"));
        Assert.Equal("MESSAGE_SENT", await ReasonAsync($"messages cancel {pictured} --key alice"));
    }

    [Fact]
    public async Task A_missing_store_is_reported_once_and_filled_from_the_archive()
    {
        await RunAsync("message bob lunch --key alice");
        var stores = Directory.GetFiles(folder.PathOf("keys/.messages"), "*.db", SearchOption.AllDirectories);
        SqliteDatabase.Delete(Assert.Single(stores));

        var (_, shown, warning) = await InvokeAsync("messages bob --key alice");

        Assert.Contains("store of messages is missing", warning, StringComparison.Ordinal);
        Assert.Contains("| lunch", shown, StringComparison.Ordinal);
        Assert.Empty((await InvokeAsync("messages bob --key alice")).Error);
    }

    [Fact]
    public async Task A_tool_call_shows_its_arguments_exactly_and_inside_the_bars()
    {
        using var client = VivimClient.Connect(gateway.Grpc);
        using var agent = await TestDevice.Register(client, folder);
        var tool = new MessageTool { CallId = "c1", Name = "search", Json = "{\n\"query\": \"a\u202Eb\"}" };
        var draft = new SocialMessage { Type = MessageType.ToolCall, Content = new() { Ai = "model", Tool = tool } };
        await agent.Device.SendAsync($"{(await RunAsync("id show bob"))["did"]}", draft, null, default);

        var shown = await ShowAsync($"messages {agent.Did} --key bob");

        Assert.Contains("tool-call c1: search", shown, StringComparison.Ordinal);
        Assert.Contains("| \"query\": \"a\\u{202E}b\"", shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_shows_as_one_line_and_its_signals_do_not()
    {
        using var client = VivimClient.Connect(gateway.Grpc);
        using var caller = await TestDevice.Register(client, folder);
        var bob = $"{(await RunAsync("id show bob"))["did"]}";
        var draft = new SocialMessage { Type = MessageType.Call, Call = new() { HasVideo = true } };
        var call = await caller.Device.SendAsync(bob, draft, null, default);
        var join = new CallSignal
        {
            Target = call.Id,
            Session = ByteString.CopyFrom(new byte[32]),
            Counter = 1,
            Kind = CallSignalKind.Join,
        };
        var expiresMs = DateTimeOffset.UtcNow.AddMinutes(1).ToUnixTimeMilliseconds();
        var report = new CallReport { Target = call.Id, Outcome = CallOutcome.Answered, DurationS = 65 };
        await caller.Device.SendAsync(bob, new MessageEvent { Signal = join, ExpiresMs = expiresMs }, default);
        await caller.Device.SendAsync(bob, new MessageEvent { Report = report }, default);

        var shown = await ShowAsync($"messages {caller.Did} --key bob");

        Assert.Contains("* video call, 1 min 5 s", shown, StringComparison.Ordinal);
        Assert.Single(await TextsAsync($"messages {caller.Did} --key bob"));
    }

    [Fact]
    public async Task Private_posts_merge_into_the_feed_and_the_search_of_their_audience_only()
    {
        await RunAsync("friend request bob --key alice");
        await RunAsync("friend accept alice --key bob");
        await RunAsync("follow alice --key bob");
        await RunAsync("circle create Family --key alice");
        await RunAsync("circle invite family bob --key alice");
        Assert.Equal("CIRCLE_UNKNOWN", await ReasonAsync("circle join family --key carol"));
        await RunAsync("circle join family --key bob");
        string[] audiences = ["public", "circle:family", "friends", "public", "public", "circle:family"];
        foreach (var (i, audience) in audiences.Index()) await RunAsync($"post word-{i} --to {audience} --key alice");

        List<string> paged = [];
        for (var page = ""; page is not null;)
        {
            var answer = await RunAsync($"feed -n 2 --key bob{page}");
            paged.AddRange(answer["posts"]!.AsArray().Select(post => $"{post!["text"]}"));
            page = answer["nextPage"] is { } next ? $" --page {next}" : null;
        }

        Assert.Equal(["word-5", "word-4", "word-3", "word-2", "word-1", "word-0"], paged);
        Assert.Equal(["word-4", "word-3", "word-0"], await TextsAsync("search word --key carol"));
        Assert.Equal(paged, await TextsAsync("search word --key bob"));

        var post = $"{(await RunAsync("feed circle:family --key bob"))["posts"]![0]!["id"]}";
        await RunAsync($"post answer --reply-to {post} --key bob");
        Assert.Equal("POST_UNKNOWN", await ReasonAsync($"post leak --reply-to {post} --key carol"));
        Assert.Empty((await RunAsync("content pins --key carol"))["pins"]!.AsArray());
        Assert.Equal("POST_PRIVATE", await ReasonAsync($"post leak --quote {post} --key bob"));
        await RunAsync($"edit {post} edited --key alice");
        Assert.Equal(["edited", "answer"], await TextsAsync($"thread {post} --key alice"));
        await RunAsync($"delete {post} --key alice");
        Assert.Equal(["answer", "word-1"], await TextsAsync("feed circle:family --key bob"));
        await RunAsync("mute alice --key bob");
        Assert.Equal(["answer"], await TextsAsync("feed --key bob"));
    }

    [Fact]
    public async Task Friends_answer_the_author_alone_and_replies_and_invitations_notify()
    {
        foreach (var friend in (string[])["bob", "carol"])
        {
            await RunAsync($"friend request alice --key {friend}");
            await RunAsync($"friend accept {friend} --key alice");
        }

        var post = (await RunAsync("post news --to friends --key alice"))["id"];
        var reply = (await RunAsync($"post great --reply-to {post} --key bob"))["id"];
        await RunAsync($"react {post} 🎉 --key bob");
        await RunAsync($"post thanks --reply-to {reply} --key alice");
        Assert.Equal("MALFORMED", await ReasonAsync($"post leak --reply-to {reply} --to friends --key alice"));
        Assert.Equal(["news", "great", "thanks"], await TextsAsync($"thread {post} --key alice"));
        Assert.Equal(["news", "great", "thanks"], await TextsAsync($"thread {reply} --key bob"));
        Assert.Equal(["news"], await TextsAsync($"thread {post} --key carol"));
        Assert.Contains("1 × 🎉", await ShowAsync("feed --key alice"), StringComparison.Ordinal);
        Assert.DoesNotContain("🎉", await ShowAsync("feed --key carol"), StringComparison.Ordinal);

        await RunAsync("circle create Family --key alice");
        await RunAsync("circle invite family bob --key alice");
        Assert.Equal(["circle-invitation", "reply", "friend-accepted"], await ListNewAsync("bob --mark-read"));
        Assert.Empty(await ListNewAsync("bob"));
        await RunAsync("circle join family --key bob");
        var plan = (await RunAsync("post plan --to circle:family --key alice"))["id"];
        await RunAsync($"post agreed --reply-to {plan} --key bob");
        Assert.Equal(["reply", "reaction", "reply"], await ListNewAsync("alice"));
        await RunAsync($"delete {reply} --key bob");
        Assert.Equal(["reply", "reaction"], await ListNewAsync("alice"));
        await RunAsync("preferences notify reply off --key alice");
        Assert.Equal(["reaction"], await ListNewAsync("alice"));

        async Task<List<string>> ListNewAsync(string key) =>
        [
            .. (await RunAsync($"notifications --key {key}"))["notifications"]!.AsArray()
                .Where(one => !(bool)one!["isRead"]!)
                .Select(one => $"{one!["kind"]}"),
        ];
    }

    [Fact]
    public async Task The_history_follows_a_new_device_a_rotation_and_a_recovery()
    {
        await RunAsync("message bob first --key alice");
        var request = (await RunAsync("device add phone --for alice"))["request"];
        await RunAsync($"device approve phone {request} --allow message --key alice");
        Assert.Equal(["first"], await TextsAsync("messages --key phone"));

        await RunAsync("message alice second --key bob");
        await RunAsync("message alice fleeting --expires 7d --key bob");
        await RunAsync("id rotate rotated --key alice");
        Assert.Equal(["first", "second", "fleeting", NewKey], await TextsAsync("messages --key rotated"));

        Directory.Delete(folder.PathOf("keys/.messages"), recursive: true);
        await RunAsync($"id recover recovered --recovery {folder.PathOf("alice")}");
        await RunAsync("message recovered third --key bob");
        // No archive holds the message that expires, and Bob has lost his copy too.
        var texts = await TextsAsync("messages --key recovered");
        Assert.Equal(["first", "second", "sent something that this device cannot read", NewKey, "third"], texts);
    }

    [Fact]
    public async Task Conversations_go_on_after_the_node_is_put_back_to_a_backup()
    {
        await RunAsync("messages accept alice --key bob");
        await RunAsync("message bob saved --key alice");
        await RunAsync($"backup create --key {folder.PathOf("data/keys/operator.key")}");
        await RunAsync("message bob lost --key alice");
        await RunAsync("message carol lost --key alice");
        Assert.Equal(["lost"], await TextsAsync("messages alice --key carol"));

        await gateway.DisposeAsync();
        SqliteDatabase.Delete(folder.PathOf("data/messages.db"));

        // The node may have made a first backup by itself.
        var export = Directory.GetFiles(folder.PathOf("backups"), "messages.export.db", SearchOption.AllDirectories).Max()!;
        File.Copy(export, folder.PathOf("data/messages.export.db"));
        await StartAsync();

        await RunAsync("message bob later --key alice");
        await RunAsync("message carol later --key alice");
        Assert.Equal(["saved", "lost", "later"], await TextsAsync("messages --key bob"));
        Assert.Equal(["lost", "later"], await TextsAsync("messages alice --key carol"));
    }

    private async Task StartAsync() =>
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            [.. MessageNode.Settings, ("feeds.patience", "10s"), ("workers.backup.directory", folder.PathOf("backups"))]);

    private async Task<(int ExitCode, string Output, string Error)> InvokeAsync(string command)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var vivim = new VivimCommand(new KeyStore(folder.PathOf("keys")), output, error);
        var exitCode = await vivim.RunAsync([.. command.Split(' '), "--node", gateway.Grpc.OriginalString]);
        return (exitCode, output.ToString(), error.ToString());
    }

    private async Task<string> ShowAsync(string command)
    {
        var (exitCode, output, error) = await InvokeAsync(command);
        Assert.True(exitCode == 0, $"{command}: {error}");
        return output;
    }

    private async Task<JsonNode> RunAsync(string command) => JsonNode.Parse(await ShowAsync($"{command} --json"))!;

    private async Task<string> IdAsync(string command) => $"{(await RunAsync(command))["id"]}";

    private async Task<string> ReasonAsync(string command) =>
        $"{JsonNode.Parse((await InvokeAsync($"{command} --json")).Error)!["error"]!["reason"]}";

    private async Task<List<string>> TextsAsync(string command)
    {
        var answer = await RunAsync(command);
        var items = (answer["posts"] ?? answer["messages"])!.AsArray();
        return [.. items.Select(item => $"{item!["text"] ?? item["content"]!["text"]}")];
    }
}
