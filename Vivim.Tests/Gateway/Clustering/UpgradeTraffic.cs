using System.Collections.Concurrent;
using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>One person who keeps writing and reading. Nothing here retries, so each error of the client fails the test.</summary>
internal sealed class UpgradeTraffic(VivimClient client) : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly SigningKey key = SigningKey.Generate();
    private readonly CancellationTokenSource stop = new();
    private readonly ConcurrentQueue<string> written = [];
    private readonly ConcurrentQueue<string> streamed = [];
    private readonly ConcurrentQueue<string> events = [];
    private readonly List<string> muted = [];
    private readonly List<Cid> files = [];
    private Task[] writers = [];
    private Task[] readers = [];
    private volatile bool isFinishing;
    private ulong lastBlock;

    private Vivim.Client.Person Author => field ??= client.As(key);

    public async Task StartAsync()
    {
        await Author.RegisterAsync();
        writers = [RepeatAsync(PostAsync), RepeatAsync(SetPreferenceAsync), RepeatAsync(UploadAsync)];
        readers = [WatchFeedAsync(), WatchEventsAsync(), WatchBlocksAsync()];
    }

    /// <summary>Waits until a post that begins after this call has been written and streamed.</summary>
    public Task AwaitProgressAsync()
    {
        var target = written.Count + 2;
        return AwaitAsync(() => streamed.Count >= target);
    }

    /// <summary>Checks that every acknowledged write is there, and has been streamed once and in order.</summary>
    public async Task FinishAsync()
    {
        isFinishing = true;
        await Task.WhenAll(writers).WaitAsync(Limit);
        var history = await client.EventsAsync(authors: [Author.Did]).Select(item => item.Cursor).ToListAsync();
        await AwaitAsync(() => streamed.Count >= written.Count && events.Count >= history.Count && lastBlock >= client.MinHeight);

        Assert.Equal(written, streamed);
        Assert.Equal(history, events);
        Assert.Equal(muted.Order(), (await client.Feeds(key).PreferencesAsync()).Select(one => one.Name).Order());
        foreach (var cid in files) await client.Content(key).GetAsync(cid, Stream.Null);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll([.. writers, .. readers]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.Dispose();
        key.Dispose();
    }

    private Task AwaitAsync(Func<bool> condition) => Wait.UntilAsync(
        async () =>
        {
            await Task.WhenAll(writers.Concat(readers).Where(task => task.IsCompleted));
            return condition();
        },
        Limit,
        "the streams have caught up",
        stop.Token);

    private async Task RepeatAsync(Func<Task> write)
    {
        while (!isFinishing)
        {
            await write();
            await Task.Delay(TimeSpan.FromSeconds(1), stop.Token);
        }
    }

    /// <summary>As the libraries of 0.2.0 do, since its nodes lack Publish. Only this method uses the person's nonces.</summary>
    private async Task PostAsync()
    {
        var document = new Draft($"post {written.Count}").ToDocument(Author.Did, nonce: (ulong)written.Count).ToBytes();
        using var text = new MemoryStream(document);
        var uploaded = await client.Content(key).PutAsync(text, cancellationToken: stop.Token);
        var post = new TransactionBody { Post = new() { Files = new() { Document = $"{uploaded.File.Cid}" } } };
        var receipt = await Author.ExecuteAsync(post, stop.Token);
        written.Enqueue(receipt.TransactionId);
        var read = await client.GetTransactionAsync(Hash256.FromHex(receipt.TransactionId), stop.Token);
        Assert.Equal(TransactionState.Committed, read.State);
    }

    private async Task SetPreferenceAsync()
    {
        using var stranger = SigningKey.Generate();
        muted.Add($"{Vivim.Client.Person.DidOf(stranger.PublicKey)}");
        await client.Feeds(key).PreferAsync(PreferenceKind.Mute, muted[^1], "on", stop.Token);
    }

    private async Task UploadAsync()
    {
        using var file = new MemoryStream(RandomNumberGenerator.GetBytes(20_000));
        var uploaded = await client.Content(key).PutAsync(file, cancellationToken: stop.Token);
        files.Add(uploaded.File.Cid);
    }

    private async Task WatchFeedAsync()
    {
        var posts = client.Feeds(key).StreamAsync(FeedKind.Profile, $"{Author.Did}", default, watch: true, stop.Token);
        await foreach (var post in posts) streamed.Enqueue(post.Id);
    }

    private async Task WatchEventsAsync()
    {
        var stream = client.EventsAsync(authors: [Author.Did], watch: true, cancellationToken: stop.Token);
        await foreach (var item in stream) events.Enqueue(item.Cursor);
    }

    private async Task WatchBlocksAsync()
    {
        await foreach (var block in client.BlocksAsync(1, watch: true, stop.Token)) Assert.Equal(++lastBlock, block.Height);
    }
}
