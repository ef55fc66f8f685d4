using System.Diagnostics;
using Akka.Actor;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Benchmarks;

/// <summary>Durable messages per second. Each writer has a circle, and waits for one message before its next.</summary>
/// <param name="ByEntity">By the circle's actor with its tables, which stands where the journal's actor does.</param>
/// <param name="ByGrpc">By a whole node: token, signature, chain, quota and sharding. The writers share its cores.</param>
internal sealed record StoredMessagesReport(int Writers, long JournalAppends, long ByEntity, long ByGrpc);

/// <summary>A node's resident set before and after it has loaded many circles, none of which has passivated.</summary>
internal sealed record IdleCirclesReport(int Circles, long BeforeMb, long AfterMb, double Seconds);

/// <summary>Compares storing a message with appending as many bytes to Akka's SQL journal, both on SQLite.</summary>
internal static class MessagesBenchmark
{
    private const int IdleCircles = 10_000;

    private static readonly string[] Settings =
    [
        "vivim.limits.calls-per-second = 100000", "vivim.messages.daily-entries = 100000000",
        "vivim.messages.daily-bytes = 100GiB", "vivim.messages.daily-requests = 1000000",
    ];

    public static async Task<object> Run() => new
    {
        stored = await RunStored(),
        idle = await WithNode((client, author, id) => MeasureIdle(client.Messaging(author.Key), author, id)),
        receipts = await RunReceipts(),
    };

    public static async Task<StoredMessagesReport[]> RunStored() => [await Compare(writers: 1), await Compare(writers: 64)];

    public static Task<ReceiptsReport> RunReceipts() => WithNode((client, _, _) => ReceiptsBenchmark.Run(client));

    private static async Task<StoredMessagesReport> Compare(int writers)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        using var key = SigningKey.Generate();
        var author = new Author(key, Person.DidOf(key.PublicKey), "benchmark", $"{Did.OfKey(key.PublicKey)}");
        var sample = new CircleWriter(author).SignMessage().ToByteArray();
        return new StoredMessagesReport(
            writers,
            await DecisionLogBenchmark.MeasureJournal(folder.PathOf("journal.db"), writers, sample),
            await MeasureEntities(folder.PathOf("messages.db"), writers, author),
            await WithNode((client, own, _) => MeasureCalls(client.Messaging(own.Key), own, writers)));
    }

    private static async Task<long> MeasureEntities(string path, int writers, Author author)
    {
        using var store = MessageData.Tables.OpenStore(path);
        var context = new EntityContext(store, new ChangeSignals(), MaxArchiveBytes: 0, TimeProvider.System);
        using var system = ActorSystem.Create("circles", "akka.loglevel = ERROR");
        var circles = Enumerable.Range(0, writers).Select(_ => new CircleWriter(author)).ToList();
        var actors = circles.ConvertAll(circle => system.ActorOf(Props.Create(() => new CircleActor(circle.Id, context))));
        foreach (var (i, circle) in circles.Index()) await Append(i, circle.SignCreation());
        var rate = await DecisionLogBenchmark.MeasureRate(writers, i => Append(i, circles[i].SignMessage()));
        await system.Terminate();
        return rate;

        async Task Append(int writer, SignedEntry entry)
        {
            var command = new CircleCommand { Circle = circles[writer].Id, Home = author.Home, Append = entry };
            var answer = await actors[writer].Ask<EntityAnswer>(command);
            if (answer.Refusal is { } refusal) throw refusal.ToException();
        }
    }

    private static async Task<long> MeasureCalls(IMessagingClient service, Author author, int writers)
    {
        var circles = Enumerable.Range(0, writers).Select(_ => new CircleWriter(author)).ToList();
        foreach (var circle in circles)
        {
            await service.AppendEntryAsync(new() { Entry = circle.SignCreation(), Home = author.Home });
        }

        return await DecisionLogBenchmark.MeasureRate(
            writers, i => service.AppendEntryAsync(new() { Entry = circles[i].SignMessage(), Home = author.Home }));
    }

    /// <summary>The node first serves messages, so that its code and buffers are in the first figure.</summary>
    private static async Task<IdleCirclesReport> MeasureIdle(IMessagingClient service, Author author, int processId)
    {
        await MeasureCalls(service, author, writers: 16);
        var before = await ReadResidentMb(processId);
        var clock = Stopwatch.StartNew();
        await Parallel.ForAsync(
            0, IdleCircles, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, cancellation) =>
        {
            var circle = new CircleWriter(author);
            await service.AppendEntryAsync(new() { Entry = circle.SignCreation(), Home = author.Home }, cancellation);
            await service.AppendEntryAsync(new() { Entry = circle.SignMessage(), Home = author.Home }, cancellation);
        });
        var after = await ReadResidentMb(processId);
        return new IdleCirclesReport(IdleCircles, before, after, Math.Round(clock.Elapsed.TotalSeconds));
    }

    private static async Task<long> ReadResidentMb(int processId)
    {
        await Task.Delay(TimeSpan.FromSeconds(5));
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64 / 1_000_000;
    }

    private static async Task<T> WithNode<T>(Func<VivimClient, Author, int, Task<T>> measure)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        await using var node = await BenchmarkNode.Start(folder.Root, Settings);
        var client = node.Client;
        using var key = SigningKey.Generate();
        var person = client.As(key);
        await person.RegisterAsync();
        var home = (await client.Messaging(key).GetMailboxAsync()).Home;
        return await measure(client, new Author(key, person.Did, (await client.GetStatusAsync()).ChainId, home), node.ProcessId);
    }
}
