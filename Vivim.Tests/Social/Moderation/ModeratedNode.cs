using System.Net;
using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Social.Moderation;

/// <summary>A node in its own process, whose tests each bring their own people and files.</summary>
public sealed class ModeratedNode : IAsyncLifetime
{
    internal NodeFiles Files { get; } = new();

    internal NodeProcess Process { get; private set; } = null!;

    internal SigningKey OperatorKey => field ??= SigningKey.ReadFrom(KeyFile);

    internal ModerationClient Operator => Process.Client.Moderation(OperatorKey);

    private string KeyFile => Path.Combine(Files.Data, "keys", "operator.key");

    public async ValueTask InitializeAsync() => Process = await NodeProcess.StartAsync(Files, $"""
        genesis.block-interval = 250ms, workers.backup.directory = "{Files.PathOf("backups")}"
        moderation.terms = "free money", agents.moderation.level = advisory, agents.moderation.interval = 100ms
        """);

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        OperatorKey.Dispose();
        Files.Dispose();
    }

    /// <summary>Whether any route gives a visitor a file or a block.</summary>
    internal static async Task<bool> ServesAsync(NodeProcess node, Cid cid)
    {
        using var http = new HttpClient { BaseAddress = node.Http };
        foreach (var route in new[] { $"/v1/media/{cid}", $"/v1/files/{cid}", $"/ipfs/{cid}?format=raw", $"/ipfs/{cid}?format=car" })
        {
            using var answer = await http.GetAsync(new Uri(route, UriKind.Relative));
            if (answer.IsSuccessStatusCode) return true;
            Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        }

        return false;
    }

    internal static async Task<bool> FindsAsync(NodeProcess node, string word) =>
        (await node.Client.PublicFeeds().ListAsync(FeedKind.Search, word)).Posts.Count > 0;

    /// <summary>The files of a data folder that contain some bytes.</summary>
    internal static List<string> FindCopies(string data, byte[] bytes) =>
    [
        .. Directory.GetFiles(data, "*.db*")
            .Concat(Directory.GetFiles(Path.Combine(data, "content"), "*", SearchOption.AllDirectories))
            .Where(path => Holds(path, bytes)),
    ];

    internal Task<Poster> JoinAsync() => Poster.JoinAsync(Process.Client);

    internal Task<bool> ServesAsync(Cid cid) => ServesAsync(Process, cid);

    internal Task<bool> FindsAsync(string word) => FindsAsync(Process, word);

    /// <summary>Runs the command line as the operator, and returns all that it prints.</summary>
    internal async Task<string> RunAsync(params string[] command)
    {
        var (_, output, error) = await new CommandLine(Files.PathOf("keys")).RunAsync(Process, [.. command, "--key", KeyFile]);
        return output + error;
    }

    private static bool Holds(string path, byte[] bytes)
    {
        try
        {
            return File.ReadAllBytes(path).AsSpan().IndexOf(bytes) >= 0;
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // The node has erased it since the listing.
            return false;
        }
    }

    internal async Task<QueueItem?> FindItemAsync(string target) =>
        (await Operator.ListQueueAsync(new())).Items.SingleOrDefault(item => item.Subject.Target == target);
}
