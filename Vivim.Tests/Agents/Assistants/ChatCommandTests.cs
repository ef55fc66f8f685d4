using System.Text.Json.Nodes;
using Vivim.Cli;
using Vivim.Cli.Keys;

namespace Vivim.Tests.Agents.Assistants;

/// <summary><c>vivim chat</c> with the embedded model.</summary>
[Collection(ChatCollection.Name)]
[SystemTest(SystemPart.Chat)]
public sealed class ChatCommandTests(ChatNode node) : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task The_acts_a_poll_a_shared_thread_and_a_shared_call_reach_a_friend()
    {
        foreach (var name in (string[])["ann", "ben"])
        {
            await Run(name, "key", "new", name);
            await Run(name, "id", "register", "--recovery", folder.PathOf(name));
        }

        var ben = $"{JsonNode.Parse(await Run("ann", "id", "show", "ben", "--json"))!["did"]}";
        await Approve($"send a friend request to {ben} saying we met at chess");
        await Expect("we met at chess", "ben", "messages");
        await Run("ben", "friend", "accept", "ann");

        await Run("ann", "chat", "ask", "post hello to my friends");
        var unconfirmed = await Invoke(
            "ann", "chat", "approve", "--set", $$"""{"content": "{{new string('x', 7_000)}}"}""");
        Assert.Matches("""x{7000}","visibility":"friends"}\n.*add --yes""", unconfirmed.Output);
        var narrowed = await Invoke("ann", "chat", "approve", "--set", """{"circle": "Chess"}""", "--yes");
        Assert.Contains("needs the visibility circle", narrowed.Output, StringComparison.Ordinal);
        await Run("ann", "chat", "approve", "--set", """{"content": "hello, all"}""", "--yes");
        await Expect("hello, all", "ben", "feed");

        await Run("ann", "chat", "ask", "create a circle called Chess");
        await Run("ann", "chat", "approve", "--set", $$"""{"members": ["{{ben}}"]}""", "--yes");
        await Run("ben", "circle", "join", "chess");
        await Approve("post your move to circle chess");
        await Run("ann", "chat", "share", "thread:last", "chess");
        await Run("ann", "chat", "answer", "circle:chess", "say checkmate", "--yes");
        var poll = JsonNode.Parse(await Run("ann", "chat", "poll", "circle:chess", "Again?", "yes", "no", "--json"))!["id"];
        await Run("ben", "chat", "vote", $"{poll}", "NO");

        string[] parts = ["| your move", "quotes the AI embedded", "written by the AI embedded", "option 2, votes: 1"];
        foreach (var part in parts) await Expect(part, "ann", "messages", "circle:chess");
        await ReplyAndShareTheCall(ben);

        var refused = await Invoke("ann", "chat", "translate", "circle:chess", "de", "--yes");
        Assert.Contains("needs a provider", refused.Output, StringComparison.Ordinal);
    }

    private async Task ReplyAndShareTheCall(string ben)
    {
        await Run("ben", "post", "The heron is back.");
        await Approve($"follow {ben}");
        await Expect("The heron is back.", "ann", "chat", "ask", "show my feed");
        await Approve($"reply to {ben} saying Where?");
        await Expect("has replied: Where?", "ben", "chat", "ask", "catch me up");

        await Run("ann", "chat", "share-call", "circle:chess", "--yes");
        await Run("ann", "chat", "share-call", "circle:chess", "--message", "2", "--call", "1", "--yes");
        Assert.Matches(
            "(?s)tool-call .*reply_to_post.*Where.*tool-result .*The reply is published.*tool-result .*read_feed.*heron",
            await Run("ben", "messages", "circle:chess"));
        var missing = await Invoke("ann", "chat", "share-call", "circle:chess", "--message", "1", "--yes");
        Assert.Contains("No such tool call", missing.Output, StringComparison.Ordinal);
    }

    private async Task Approve(string words)
    {
        await Run("ann", "chat", "ask", words);
        await Expect(": done", "ann", "chat", "approve", "--yes");
    }

    private async Task Expect(string part, string key, params string[] command)
    {
        var shown = await Run(key, command);
        Assert.True(shown.Contains(part, StringComparison.Ordinal), shown);
    }

    private async Task<string> Run(string key, params string[] command)
    {
        var (exitCode, output) = await Invoke(key, command);
        Assert.True(exitCode == 0, $"{string.Join(' ', command)}: {output}");
        return output;
    }

    private async Task<(int ExitCode, string Output)> Invoke(string key, params string[] command)
    {
        using var output = new StringWriter();
        var vivim = new VivimCommand(new KeyStore(folder.PathOf("keys")), output, output);
        var exitCode = await vivim.RunAsync([.. command, "--key", key, "--node", node.Ai.Process.Grpc.OriginalString]);
        return (exitCode, output.ToString());
    }
}
