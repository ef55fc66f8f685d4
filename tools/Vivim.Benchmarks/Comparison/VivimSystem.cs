using System.Collections.Concurrent;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Person = Vivim.Client.Person;

namespace Vivim.Benchmarks.Comparison;

/// <summary>Running nodes, used through the public library. Each account stays with one node, and signs as it goes.</summary>
internal sealed class VivimSystem(IReadOnlyList<Uri> nodes, IReadOnlyList<int> processes) : IComparedSystem
{
    private readonly ConcurrentDictionary<int, User> users = new();

    public IReadOnlyList<int> Processes => processes;

    public int Width => ComparedWork.Accounts - 1;

    public async Task Register(int account)
    {
        var client = VivimClient.Connect(nodes[account % nodes.Count], TimeSpan.FromSeconds(30), source: IComparedSystem.GetAddress(account));
        var key = SigningKey.Generate();
        var user = new User(client, key, client.As(key), client.Feeds(key));
        users[account] = user;
        await user.Person.RegisterAsync();
        await user.Person.SetProfileAsync(new Draft($"Person {account}"));
    }

    public async Task<IReadOnlyList<string>> Seed(int account, IReadOnlyList<int> followees, IReadOnlyList<string> texts)
    {
        await Task.WhenAll(followees.Select(other => users[account].Person.FollowAsync(users[other].Person.Did)));
        return await Task.WhenAll(texts.Select(text => Post(account, text)));
    }

    public async Task<string> Post(int account, string text) =>
        (await users[account].Person.PostAsync(new Draft(text, "en"))).TransactionId;

    public Task Like(int account, string post) => users[account].Person.ReactAsync(Hash256.FromHex(post), "❤");

    public async Task<IReadOnlyList<string>> ReadHome(int account, int size) =>
        [.. (await users[account].Feeds.ListAsync(FeedKind.Home, pageSize: (uint)size)).Posts.Select(post => post.Text)];

    public async Task<(string Text, bool IsLiked)> Read(int account, string post)
    {
        var found = await users[account].Feeds.FindAsync(Hash256.FromHex(post));
        return (found?.Text ?? "", found?.OwnReaction.Length > 0);
    }

    public async Task Settle()
    {
        var height = users.Values.Max(user => user.Client.MinHeight);
        foreach (var client in Enumerable.Range(0, nodes.Count).Select(account => users[account].Client))
        {
            client.RequireHeight(height);
            await Wait.UntilAsync(
                async () => (await client.PublicFeeds().ListAsync(FeedKind.Public)).Posts.All(post => post.Text.Length > 0),
                TimeSpan.FromMinutes(2),
                "the feeds have all texts",
                CancellationToken.None);
        }
    }

    public ValueTask DisposeAsync()
    {
        foreach (var user in users.Values)
        {
            user.Client.Dispose();
            user.Key.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    private sealed record User(VivimClient Client, SigningKey Key, Person Person, FeedClient Feeds);
}
