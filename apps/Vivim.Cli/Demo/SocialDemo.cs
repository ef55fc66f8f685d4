using System.Text.Json;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Proofs;

namespace Vivim.Cli.Demo;

/// <summary>Alice posts, edits and deletes at one running node. Bob reads at another, and verifies each step without any node.</summary>
internal sealed class SocialDemo(Uri alices, Uri bobs, OpenCommandLine open, Action<DemoStep> show) : DemoScript(open, show)
{
    private const int MaxLooks = 4;

    /// <summary>A PNG of one grey pixel.</summary>
    private const string Picture = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNoAAAAggCBd81ytgAAAABJRU5ErkJggg==";

    /// <summary>The offline steps name this address, at which nothing listens.</summary>
    private static readonly Uri Nowhere = new("http://127.0.0.1:1");

    private string post = "";
    private string picture = "";

    /// <param name="Command">Its words, with spaces between them. A word that begins with @ names a file of the demo.</param>
    /// <param name="Check">Says what the command's JSON shows, or returns null if it shows something wrong.</param>
    private sealed record Step(string Title, Uri Node, Func<string> Command, Func<JsonElement, string?>? Check = null);

    public override async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        await File.WriteAllBytesAsync(PathOf("@cat.png"), Convert.FromBase64String(Picture), cancellationToken);
        foreach (var step in Steps())
        {
            var words = step.Command().Split(' ').Select(PathOf).ToArray();
            var line = $"vivim {string.Join(' ', words)}{(step.Node == Nowhere ? "" : $" --node {step.Node.OriginalString}")}";
            if (!await StepAsync(step.Title, line, () => RunAsync(step, words, cancellationToken))) return false;
        }

        return await StepAsync(
            "flip one byte of the text: refused", $"vivim proof verify {PathOf("@false.proof")} --genesis {PathOf("@genesis")}",
            () => TamperAsync(cancellationToken));
    }

    private IEnumerable<Step> Steps() =>
    [
        new("keep the genesis", alices, () => "genesis show -o @genesis"),
        new("alice makes a key", Nowhere, () => "key new alice"),
        new("bob makes a key", Nowhere, () => "key new bob"),
        new("alice registers", alices, () => "id register --key alice"),
        new("bob registers", bobs, () => "id register --key bob"),
        new("bob follows alice", bobs, () => "follow alice --key bob"),
        new("alice posts a picture", alices, () => "post hello --attach @cat.png --key alice",
            made => post = $"{made.GetProperty("transactionId")}"),
        new("bob reads it", bobs, () => "feed --key bob", ReadPost),
        new("bob fetches the picture", bobs, () => $"content get {picture} -o @copy.png --key bob"),
        new("he verifies it offline", Nowhere, () => $"content verify {picture} @copy.png"),
        new("alice edits", alices, () => $"edit {post} goodbye --attach @cat.png --key alice"),
        new("bob fetches the edit", bobs, () => $"proof post {post} -o @edit.proof --genesis @genesis --key bob"),
        new("he verifies it offline", Nowhere, () => "proof verify @edit.proof --genesis @genesis", Claims("goodbye")),
        new("alice deletes", alices, () => $"delete {post} --key alice"),
        new("bob's feed is empty", bobs, () => "feed --key bob",
            feed => feed.GetProperty("posts").GetArrayLength() == 0 ? "no posts" : null),
        new("bob fetches the deletion", bobs, () => $"proof post {post} -o @gone.proof --genesis @genesis --key bob"),
        new("he verifies it offline", Nowhere, () => "proof verify @gone.proof --genesis @genesis", Claims("deleted it at height")),
    ];

    private static Func<JsonElement, string?> Claims(params string[] wanted) => proof =>
        wanted.All(text => $"{proof.GetProperty("claims")}".Contains(text, StringComparison.Ordinal)) ? string.Join("; ", wanted) : null;

    private string? ReadPost(JsonElement feed)
    {
        if (feed.GetProperty("posts").EnumerateArray().ToList() is not [var only] || $"{only.GetProperty("text")}" != "hello") return null;
        picture = $"{only.GetProperty("attachments")[0].GetProperty("cid")}";
        return $"hello, with {picture}";
    }

    private string PathOf(string word) => word.StartsWith('@') ? Path.Combine(Folder, word[1..]) : word;

    private async Task<string> RunAsync(Step step, string[] words, CancellationToken cancellationToken)
    {
        if (step.Node == bobs) await CatchUpAsync(cancellationToken);
        var result = Succeeded(await CommandAsync(step.Node, words, cancellationToken));
        // A node waits a few seconds for a text that it must fetch, and then answers without it. A reader would look again.
        for (var looks = 1; looks < MaxLooks && words[0] == "feed" && step.Check?.Invoke(result.Json) is null; looks++)
            result = Succeeded(await CommandAsync(step.Node, words, cancellationToken));
        return step.Check is null ? "done" : step.Check(result.Json)
            ?? throw new CommandFailedException("UNEXPECTED", $"it printed {result.Output}");
    }

    /// <summary>Bob's node may get a block a moment after Alice's node.</summary>
    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        using VivimClient first = VivimClient.Connect(alices), second = VivimClient.Connect(bobs);
        var height = (await first.GetStatusAsync(cancellationToken)).Height;
        await second.BlocksAsync(height, watch: true, cancellationToken).FirstAsync(cancellationToken);
    }

    /// <summary>Makes a well-formed file with a fresh digest, so that only the proof itself can give the change away.</summary>
    private async Task<string> TamperAsync(CancellationToken cancellationToken)
    {
        var proof = ProofFile.FromBytes(RegularFile.Read(PathOf("@edit.proof"), ProofFile.MaxSize));
        var document = proof.Entries.OfType<ProofEntry.Said>().First().Document;
        document[document.AsSpan().IndexOf("goodbye"u8)] ^= 2;
        await File.WriteAllBytesAsync(PathOf("@false.proof"), proof.ToBytes(), cancellationToken);
        var outcome =
            await CommandAsync(Nowhere, ["proof", "verify", PathOf("@false.proof"), "--genesis", PathOf("@genesis")], cancellationToken);
        return outcome.ExitCode == ExitCodes.Failure ? outcome.Message : throw new CommandFailedException("NOT_REFUSED", "it was accepted");
    }
}
